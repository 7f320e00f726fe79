package org.consulkv.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Starts agents on other class paths. A start that hangs ignores interrupts, so each test has a
/// thread of its own.
@ProcessTier
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequiredLibrariesTest {
  private static final List<Path> CLASS_PATH =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .map(Path::of)
          .toList();

  @TempDir Path data;

  /// The build copies these versions. Netty's is that of Spring Boot 4.0.0.
  @Test
  void worksWithTheOldestVersions() throws Exception {
    start(replacedBy("oldest"), "");
  }

  @Test
  void refusesAnOlderNetty() {
    assertThatThrownBy(() -> start(replacedBy("too-old"), ""))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("io.netty:netty-transport 4.2.7 or later (missing or older)")
        .hasMessageContaining("io.netty:netty-buffer 4.2.7 or later (found 4.1.135)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"slf4j-api", "netty-common", "micrometer-core", "ratis-server-3"})
  void namesAMissingLibrary(String jar) {
    assertThatThrownBy(() -> start(without(jar), ""))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageMatching(".* needs [a-z4.]+:" + jar.replace("-3", "") + " [0-9.]+ or later.*");
  }

  @ParameterizedTest
  @CsvSource({"jackson-annotations, 2.9.10", "dnsjava, 2.1.9"})
  void comparesVersionsAsNumbers(String artifact, String version, @TempDir Path directory)
      throws IOException {
    List<Path> classPath = new ArrayList<>(CLASS_PATH);
    classPath.removeAll(without(artifact));
    Path renamed =
        Files.copy(classPath.get(0), directory.resolve(artifact + "-" + version + ".jar"));

    assertThatThrownBy(
            () -> start(Stream.concat(Stream.of(renamed), CLASS_PATH.stream()).toList(), ""))
        .cause()
        .hasMessageContaining("(found " + version + ")");
  }

  /// Each class is first used on another thread.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.netty.channel.socket.nio.NioDatagramChannel",
        "org.apache.ratis.server.impl.RaftServerImpl",
        "io.netty.channel.ServerChannelRecvByteBufAllocator"
      })
  void anErrorDuringTheStartIsThrown(String missing) {
    assertThatThrownBy(() -> start(CLASS_PATH, missing))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(missing.replace('.', '/'))
        .hasMessageContaining("io.netty 4.2.7 or later");
  }

  private static List<Path> without(String jar) {
    return CLASS_PATH.stream().filter(path -> !name(path).startsWith(jar)).toList();
  }

  private static List<Path> replacedBy(String folder) throws IOException {
    try (Stream<Path> jars = Files.list(Path.of("target", folder))) {
      // Native libraries must have the version of their classes.
      Stream<Path> rest = CLASS_PATH.stream().filter(path -> !name(path).contains("native-epoll"));
      return Stream.concat(jars, rest.filter(path -> !name(path).matches("netty-transport-4.*")))
          .toList();
    }
  }

  private static String name(Path path) {
    return requireNonNull(path.getFileName()).toString();
  }

  private void start(List<Path> classPath, String missing) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (Path entry : classPath) {
      urls.add(entry.toUri().toURL());
    }
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(missing)) {
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      Thread.currentThread().setContextClassLoader(loader);
      loader.loadClass(Application.class.getName()).getMethod("run", Path.class).invoke(null, data);
    }
  }

  public static final class Application {
    private Application() {}

    public static void run(Path data) throws IOException {
      try (EmbeddedAgent agent = EmbeddedAgent.builder().dataDirectory(data).start();
          InputStream body = agent.address().resolve("/v1/agent/metrics").toURL().openStream()) {
        assertThat(body).asString(UTF_8).contains("Gauges");
      }
    }
  }
}
