package org.consulkv.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.consulkv.client.ConsulClient;
import org.consulkv.net.HostPort;
import org.consulkv.protocol.http.Transport;
import org.consulkv.spring.ConsulInstances;

/// Spring Boot with either the starter or Spring Cloud Consul, in a class loader of its own. All
/// tests share the two stacks, because loading Spring takes longer than ten starts.
///
/// Threading: confined to the thread of the tests.
final class Stack {
  static final Stack SPRING_CLOUD_CONSUL = load(false);
  static final Stack STARTER = load(true);

  private final String name;
  private final boolean isStarter;
  private final ClassLoader loader;

  private static Stack load(boolean isStarter) {
    try {
      return new Stack(isStarter);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Stack(boolean isStarter) throws IOException {
    this.isStarter = isStarter;
    name = isStarter ? "the starter" : "Spring Cloud Consul";
    // Each stack's Logback would take over java.util.logging, which they all share.
    Pattern omitted =
        Pattern.compile(
            "logback|log4j|-to-slf4j" + (isStarter ? "|consul|hibernate-validator" : ""));
    List<URL> classPath = new ArrayList<>(List.of(locationOf(Stack.class)));
    if (isStarter) {
      classPath.add(locationOf(ConsulInstances.class));
      classPath.add(locationOf(ConsulClient.class));
      classPath.add(locationOf(Transport.class));
      classPath.add(locationOf(HostPort.class));
    }
    String jars = Files.readString(Path.of("application", "target", "classpath")).strip();
    for (String jar : jars.split(File.pathSeparator, -1)) {
      Path file = Path.of(jar);
      if (!omitted.matcher(file.getFileName().toString()).find()) {
        classPath.add(file.toUri().toURL());
      }
    }
    loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    assertThat(
            loader.getResource("org/springframework/cloud/consul/ConsulProperties.class") == null)
        .as("%s lacks Spring Cloud Consul", name)
        .isEqualTo(isStarter);
  }

  private static URL locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  /// Starts the [Probe] with its files in a new folder of `directory`.
  ///
  /// @throws IllegalStateException if the application does not start
  Application start(Launch launch, URI agent, Path directory) throws IOException {
    Path folder = Files.createTempDirectory(directory, "config");
    Path overriding = Files.createDirectory(folder.resolve(Launch.OVERRIDING_FILE).getParent());
    for (var file : withImport(launch.files(), agent).entrySet()) {
      Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
    Map<String, String> arguments = new TreeMap<>();
    arguments.put("spring.config.location", folder.toUri() + "," + overriding.toUri());
    arguments.put("spring.cloud.consul.host", agent.getHost());
    arguments.put("spring.cloud.consul.port", String.valueOf(agent.getPort()));
    arguments.put("spring.main.banner-mode", "off");
    arguments.put("spring.main.register-shutdown-hook", "false");
    arguments.put("logging.register-shutdown-hook", "false");
    arguments.put("logging.level.root", "error");
    // These only shorten the shutdown.
    if (isStarter) {
      arguments.put("consul-kv.registration.drain", "0s");
    } else {
      arguments.put("spring.cloud.consul.config.watch.enabled", "false");
      arguments.put("spring.cloud.consul.discovery.catalog-services-watch.enabled", "false");
    }
    arguments.putAll(withImport(launch.arguments(), agent));
    Map<String, String> environment = withImport(launch.environment(), agent);
    return new Application(
        call(() ->
            loader
                .loadClass(Probe.class.getName())
                .getConstructor(Map.class, Map.class)
                .newInstance(arguments, environment)));
  }

  /// Only Spring Cloud Consul needs the agent's address before a list of folders.
  private Map<String, String> withImport(Map<String, String> values, URI agent) {
    String prefix = isStarter ? "consul-kv:" : "consul:";
    String beforeFolders = isStarter ? prefix : prefix + agent.getAuthority();
    Map<String, String> replaced = new TreeMap<>(values);
    replaced.replaceAll((_, value) ->
        value.replace(Launch.IMPORT + "/", beforeFolders + "/").replace(Launch.IMPORT, prefix));
    return replaced;
  }

  /// Spring finds its classes and resources through the thread's class loader.
  private <T> T call(Callable<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader previous = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return action.call();
    } catch (Exception e) {
      Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
      throw new IllegalStateException(name + " failed: " + cause, cause);
    } finally {
      thread.setContextClassLoader(previous);
    }
  }

  @Override
  public String toString() {
    return name;
  }

  /// A running [Probe]. Its class is another than the one that the tests see, so they share only
  /// types of the JDK.
  final class Application implements AutoCloseable {
    private final Object probe;

    private Application(Object probe) {
      this.probe = probe;
    }

    @SuppressWarnings("unchecked")
    Map<String, String> report(Probe.Report report) {
      return call(() -> ((Function<String, Map<String, String>>) probe).apply(report.name()));
    }

    @Override
    public void close() {
      call(() -> {
        ((AutoCloseable) probe).close();
        return probe;
      });
    }
  }
}
