package org.consulkv.junit;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the code of the agent and runs it in this JVM.
///
/// The agent's jars are inside the jar of this module, so that they cannot conflict with the
/// libraries of the application.
///
/// Threading: thread-safe; guarded by the lock of the class.
final class AgentLauncher {
  private static final String CONTROL_CLASS = "org.consulkv.embedded.internal.ClusterControl";
  private static final String BUNDLE = "META-INF/consul-kv-agent";

  // Shared by all test classes, so that only the first one loads and compiles the agent's code.
  private static @Nullable ClassLoader isolated;

  private AgentLauncher() {}

  /// Returns a function that executes the commands of `embedded.internal.ClusterControl`.
  static synchronized UnaryOperator<String> launch() {
    ClassLoader own = AgentLauncher.class.getClassLoader();
    boolean onClassPath = own.getResource(CONTROL_CLASS.replace('.', '/') + ".class") != null;
    try {
      return control(onClassPath ? own : isolatedLoader());
    } catch (IOException | URISyntaxException | ReflectiveOperationException e) {
      throw new IllegalStateException("cannot start the agent: " + e, e);
    }
  }

  private static UnaryOperator<String> control(ClassLoader loader)
      throws ReflectiveOperationException {
    @SuppressWarnings("unchecked") // the class implements this type
    UnaryOperator<String> control =
        (UnaryOperator<String>) loader.loadClass(CONTROL_CLASS).getConstructor().newInstance();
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
      for (Path entry : bundle()) {
        urls.add(entry.toUri().toURL());
      }
      isolated =
          new URLClassLoader(
              "consul-kv", urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
    return isolated;
  }

  private static List<Path> bundle() throws IOException, URISyntaxException {
    Path source =
        Path.of(AgentLauncher.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source)) {
      return extract(jar == null ? source.resolve(BUNDLE) : jar.getPath(BUNDLE));
    }
  }

  /// Returns the class path: the directory, for the settings of the log, and its jars.
  private static List<Path> extract(Path bundle) throws IOException {
    Path directory = Files.createTempDirectory("consul-kv-agent-");
    directory.toFile().deleteOnExit();
    List<Path> classPath = new ArrayList<>(List.of(directory));
    try (Stream<Path> files = Files.list(bundle)) {
      for (Path file : files.sorted().toList()) {
        Path copy = directory.resolve(String.valueOf(file.getFileName()));
        copy.toFile().deleteOnExit();
        Files.copy(file, copy);
        if (copy.toString().endsWith(".jar")) {
          classPath.add(copy);
        }
      }
    }
    return classPath;
  }
}
