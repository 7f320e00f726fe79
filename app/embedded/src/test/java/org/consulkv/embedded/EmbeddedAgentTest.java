package org.consulkv.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.environment.process.ServerPort;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class EmbeddedAgentTest {
  private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 8;

  @Test
  void severalAgentsRunAtOnceWithTheirOwnData() throws IOException {
    try (EmbeddedAgent one = EmbeddedAgent.start();
        EmbeddedAgent other =
            EmbeddedAgent.builder().config("service { name = \"web\" }").start()) {
      assertThat(call(other, "GET", "catalog/services")).contains("web");
      assertThat(call(other, "PUT", "session/create")).contains("ID");
      assertThat(call(one, "PUT", "kv/a")).startsWith("true");
      assertThat(call(other, "GET", "kv/a")).isEqualTo("404");
    }
  }

  @Test
  void continuesWithTheDataOfItsDirectory(@TempDir Path directory) throws IOException {
    EmbeddedAgent.Builder builder =
        EmbeddedAgent.builder().dataDirectory(directory.resolve("my \"data\""));
    try (EmbeddedAgent first = builder.start()) {
      call(first, "PUT", "kv/kept");
      assertThatThrownBy(builder::start)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(directory.toString());
    }
    try (EmbeddedAgent second = builder.start()) {
      assertThat(call(second, "GET", "kv/kept")).contains("\"kept\"");
    }
  }

  @Test
  void recordsItsMetricsInTheRegistryOfTheApplication() throws IOException {
    var registry = new SimpleMeterRegistry();
    try (EmbeddedAgent agent = EmbeddedAgent.builder().meterRegistry(registry).start()) {
      call(agent, "PUT", "kv/a");

      Await.until(() -> registry.find("consul.kvs.apply").timer() != null);
      Await.until(() -> registry.find("consul.server.isLeader").gauge() != null);
    }
    assertThat(registry.find("consul.server.isLeader").gauge()).isNull();
    assertThat(registry.isClosed()).isFalse();
  }

  @Test
  void namesTheLibraryThatACollectorNeeds() {
    assertThatThrownBy(
            EmbeddedAgent.builder()
                    .config("telemetry { otlp_endpoint = \"http://localhost/v1/metrics\" }")
                ::start)
        .hasMessageContaining("io.micrometer:micrometer-registry-otlp");
  }

  @Test
  void refusesSettingsThatWouldHaveNoEffect() {
    for (String key : List.of("log_file", "log_level", "pid_file", "no_such_key")) {
      assertThatThrownBy(EmbeddedAgent.builder().config(key + " = \"warn\"")::start)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(key);
    }
    assertThatThrownBy(EmbeddedAgent.builder().config("auto_reload_config = true")::start)
        .hasMessageContaining("auto_reload_config is not available");
    assertThatThrownBy(EmbeddedAgent.builder().config("consul_clients { enabled = true }")::start)
        .hasMessageContaining("consul_clients is not available");
  }

  @Test
  void aFailedStartReleasesWhatItHadStarted() throws IOException {
    String serverPort = "ports { server = " + FreePort.next() + " }";
    try (EmbeddedAgent first = EmbeddedAgent.start()) {
      assertThatThrownBy(
              EmbeddedAgent.builder()
                      .config(serverPort)
                      .config("ports { http = " + first.address().getPort() + " }")
                  ::start)
          .hasMessageContaining("already in use");
    }
    EmbeddedAgent.builder().config(serverPort).start().close();
  }

  /// A start with random ports is repeated for this cause.
  @Test
  void keepsTheCauseOfAPortInUse() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (String port : List.of("http", "dns", "server", "serf_lan")) {
        String setting = "ports { " + port + " = " + taken.getLocalPort() + " }";
        assertThatThrownBy(EmbeddedAgent.builder().config(setting)::start)
            .as(port)
            .matches(ServerPort::isInUse);
      }
    }
  }

  /// The agents get a class loader of their own, so that the test also sees the effects of static
  /// initializers.
  @Test
  void fiftyAgentsLeaveNothingBehind(@TempDir Path directory) throws Exception {
    Set<Thread> threads = Thread.getAllStackTraces().keySet();
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    initializeJdk();
    Map<Object, Object> properties = new HashMap<>(System.getProperties());

    WeakReference<ClassLoader> loader = runIsolated(directory);

    Await.until(
        Duration.ofSeconds(30),
        () -> threadsBesides(threads).isEmpty(),
        () -> "threads remain: " + threadsBesides(threads));
    assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
    assertThat(new HashMap<>(System.getProperties())).isEqualTo(properties);
    assertThat(Runtime.getRuntime().maxMemory())
        .as("the heap, limited in pom.xml")
        .isLessThan(8L * MAX_ARRAY_LENGTH);
    Await.until(
        Duration.ofSeconds(30),
        () -> {
          collectSoftReferences();
          return loader.refersTo(null);
        },
        () -> "the class loader is still reachable");
  }

  /// On first use, the JDK sets `user.timezone`, and starts timer threads that keep the context
  /// class loader of their first caller.
  private static void initializeJdk() throws InterruptedException {
    var _ = ZoneId.systemDefault();
    new CompletableFuture<String>().completeOnTimeout("", 1, TimeUnit.MILLISECONDS).join();
    Thread.startVirtualThread(() -> LockSupport.parkNanos(1_000_000)).join();
  }

  /// The JDK caches method handles of records softly, and clears such references before it runs out
  /// of memory.
  private static void collectSoftReferences() {
    assertThatThrownBy(() -> Arrays.fill(new long[MAX_ARRAY_LENGTH], 1))
        .isInstanceOf(OutOfMemoryError.class);
  }

  private static WeakReference<ClassLoader> runIsolated(Path directory) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader loader =
            new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        // Libraries keep thread-local values in the calling thread.
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      var method = loader.loadClass(FiftyAgents.class.getName()).getMethod("run", Path.class);
      thread
          .submit(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            return method.invoke(null, directory);
          })
          .get();
      return new WeakReference<>(loader);
    }
  }

  /// Without the threads that the JDK shares among all users of virtual threads.
  private static List<String> threadsBesides(Set<Thread> known) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !known.contains(thread))
        .map(Thread::getName)
        .filter(name -> !name.matches("ForkJoinPool.*|VirtualThread-.*|.*Poller.*"))
        .toList();
  }

  public static final class FiftyAgents {
    private FiftyAgents() {}

    public static void run(Path directory) throws IOException {
      long descriptors = 0;
      for (int i = 0; i < 50; i++) {
        EmbeddedAgent.Builder builder = EmbeddedAgent.builder();
        if (i % 25 == 0) {
          builder.dataDirectory(directory);
        }
        EmbeddedAgent agent = builder.start();
        try (agent) {
          assertThat(call(agent, "PUT", "kv/a")).startsWith("true");
        }
        // The first agents open jars and the JDK's shared descriptors.
        descriptors = i == 1 ? openDescriptors() : descriptors;
      }
      long allowed = descriptors;
      Await.until(
          Duration.ofSeconds(30),
          () -> openDescriptors() <= allowed,
          () -> (openDescriptors() - allowed) + " files or sockets remain open");
    }

    private static long openDescriptors() {
      return Objects.requireNonNull(new File("/proc/self/fd").list()).length;
    }
  }

  /// Returns the body, or the status unless it is 200.
  private static String call(EmbeddedAgent agent, String method, String path) throws IOException {
    var connection =
        (HttpURLConnection) agent.address().resolve("/v1/" + path).toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setRequestProperty("Connection", "close");
    try {
      int status = connection.getResponseCode();
      return status == 200
          ? new String(connection.getInputStream().readAllBytes(), UTF_8)
          : Integer.toString(status);
    } finally {
      connection.disconnect();
    }
  }
}
