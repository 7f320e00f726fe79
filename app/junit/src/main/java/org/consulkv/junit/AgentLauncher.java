package org.consulkv.junit;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the code of the agent and runs it in this JVM.
///
/// The agent's jars are inside the jar of this module, so that they cannot conflict with the
/// libraries of the application. Their class loader has its own SLF4J, which keeps the agent's log
/// apart from that of the application.
///
/// Threading: thread-safe; guarded by the lock of the class.
final class AgentLauncher {
  private static final String CONTROL_CLASS = "org.consulkv.embedded.internal.ClusterControl";
  private static final String LOG_PROVIDERS =
      "META-INF/services/org.slf4j.spi.SLF4JServiceProvider";
  private static final String BUNDLE = "META-INF/consul-kv-agent";

  // Shared by all test classes, so that only the first one loads and compiles the agent's code.
  private static @Nullable ClassLoader isolated;

  private AgentLauncher() {}

  /// Returns a function that executes the commands of `embedded.internal.ClusterControl`.
  static synchronized UnaryOperator<String> launch(Consumer<String> log) {
    try {
      return control(isolatedLoader(), log);
    } catch (IOException | URISyntaxException | ReflectiveOperationException e) {
      throw new IllegalStateException("cannot start the agent: " + e, e);
    }
  }

  private static UnaryOperator<String> control(ClassLoader loader, Consumer<String> log)
      throws ReflectiveOperationException {
    @SuppressWarnings("unchecked") // the class implements this type
    UnaryOperator<String> control =
        (UnaryOperator<String>)
            loader.loadClass(CONTROL_CLASS).getConstructor(Consumer.class).newInstance(log);
    return command -> {
      // Libraries find services through this loader, and the agent's threads inherit it.
      Thread thread = Thread.currentThread();
      ClassLoader previous = thread.getContextClassLoader();
      thread.setContextClassLoader(loader);
      try {
        return control.apply(command);
      } finally {
        thread.setContextClassLoader(previous);
      }
    };
  }

  private static ClassLoader isolatedLoader() throws IOException, URISyntaxException {
    if (isolated == null) {
      List<URL> urls = new ArrayList<>();
      for (Path entry : classPath()) {
        urls.add(entry.toUri().toURL());
      }
      isolated =
          new URLClassLoader(
              "consul-kv", urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            public Enumeration<URL> findResources(String name) throws IOException {
              return name.equals(LOG_PROVIDERS)
                  ? Collections.enumeration(
                      List.of(
                          requireNonNull(AgentLauncher.class.getResource("slf4j-provider.txt"))))
                  : super.findResources(name);
            }
          };
    }
    return isolated;
  }

  private static List<Path> classPath() throws IOException, URISyntaxException {
    Path source =
        Path.of(AgentLauncher.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    // In a build of this project that has not packaged the jar, the bundle is missing or outdated.
    if (Files.isDirectory(source)
        && ClassLoader.getSystemResource(CONTROL_CLASS.replace('.', '/') + ".class") != null) {
      return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .map(Path::of)
          .toList();
    }
    try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source)) {
      return extract(jar == null ? source.resolve(BUNDLE) : jar.getPath(BUNDLE));
    }
  }

  /// Returns copies of the jars.
  private static List<Path> extract(Path bundle) throws IOException {
    Path directory = Files.createTempDirectory("consul-kv-agent-");
    directory.toFile().deleteOnExit();
    List<Path> classPath = new ArrayList<>();
    try (Stream<Path> files = Files.list(bundle)) {
      for (Path file : files.sorted().toList()) {
        Path copy = directory.resolve(String.valueOf(file.getFileName()));
        copy.toFile().deleteOnExit();
        Files.copy(file, copy);
        classPath.add(copy);
      }
    }
    return classPath;
  }
}
