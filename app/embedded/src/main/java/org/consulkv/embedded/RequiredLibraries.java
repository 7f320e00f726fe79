package org.consulkv.embedded;

import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The libraries of the agent. The application chooses their versions, often through the BOM of a
/// framework, and one that is too old would fail on some thread of the agent, at any time.
///
/// The check loads no class. It takes a version from the name of a jar, because the manifest of a
/// merged jar has the version of the application. An unknown version passes.
final class RequiredLibraries {
  private static final String NETTY = "4.2.7";
  private static final String JACKSON = "3.1.0";
  private static final int MAX_CAUSES = 32;

  private static final List<Library> ALL =
      List.of(
          netty("common", "util.concurrent.ThreadAwareExecutor"),
          netty("buffer", "buffer.ByteBuf"),
          netty("transport", "channel.MultiThreadIoEventLoopGroup"),
          netty("resolver", "resolver.AddressResolver"),
          netty("handler", "handler.ssl.SslContext"),
          netty("codec-base", "handler.codec.ByteToMessageDecoder"),
          netty("codec-compression", "handler.codec.compression.ZlibWrapper"),
          netty("codec-haproxy", "handler.codec.haproxy.HAProxyMessageDecoder"),
          netty("codec-http", "handler.codec.http.HttpRequestDecoder"),
          netty("codec-http2", "handler.codec.http2.Http2Connection"),
          netty("transport-classes-epoll", "channel.epoll.EpollIoHandler"),
          netty("transport-native-unix-common", "channel.unix.DomainSocketAddress"),
          jackson("core", "core.json.JsonFactory"),
          jackson("databind", "databind.ObjectMapper"),
          new Library(
              "com.fasterxml.jackson.core",
              "jackson-annotations",
              "2.21",
              "com.fasterxml.jackson.annotation.JsonView"),
          new Library("org.slf4j", "slf4j-api", "2.0.0", "org.slf4j.spi.LoggingEventBuilder"),
          new Library(
              "io.micrometer", "micrometer-core", "1.12.0", "io.micrometer.core.instrument.Meter"),
          new Library(
              "com.google.protobuf",
              "protobuf-java",
              "3.25.5",
              "com.google.protobuf.CodedInputStream"),
          new Library(
              "org.apache.ratis",
              "ratis-server",
              "3.3.0",
              "org.apache.ratis.server.impl.LeaderLease"),
          new Library("dnsjava", "dnsjava", "3.6.0", "org.xbill.DNS.Message"),
          new Library("com.google.re2j", "re2j", "1.7", "com.google.re2j.Pattern"));

  private RequiredLibraries() {}

  /// An artifact, its oldest version that works, and a class that this version has.
  private record Library(String group, String artifact, String oldest, String type) {
    Optional<String> problem(ClassLoader loader) {
      URL found = loader.getResource(type.replace('.', '/') + ".class");
      if (found == null) {
        return Optional.of(this + " (missing or older)");
      }
      // Any jar of the same family, because classes move between artifacts.
      String family = artifact.split("-", -1)[0];
      Matcher jar =
          Pattern.compile("/" + family + "[a-z0-9-]*-(\\d{1,6}(?:\\.\\d{1,6})+)[^/]*\\.jar")
              .matcher(found.toString());
      return jar.find() && isOlder(jar.group(1), oldest)
          ? Optional.of(this + " (found " + jar.group(1) + ")")
          : Optional.empty();
    }

    @Override
    public String toString() {
      return group + ":" + artifact + " " + oldest + " or later";
    }
  }

  /// @throws IllegalStateException if a library is missing or too old
  static void check(ClassLoader loader) {
    List<String> problems = ALL.stream().flatMap(it -> it.problem(loader).stream()).toList();
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          "cannot start the agent: it needs "
              + String.join(", ", problems)
              + ". A BOM may have selected the version: with Spring Boot, override it with a"
              + " property such as netty.version");
    }
  }

  /// Names the required versions if a class could not be linked although the check has passed.
  ///
  /// @throws IllegalStateException if the failure or one of its causes is a [LinkageError]
  static void explainLinkageError(Throwable failure) {
    Optional<Throwable> error =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .filter(LinkageError.class::isInstance)
            .findFirst();
    if (error.isPresent()) {
      throw new IllegalStateException(
          "cannot start the agent: a library is missing or incompatible: "
              + error.get()
              + ". The agent needs all dependencies of consul-kv-embedded, and "
              + ALL.stream()
                  .map(library -> library.group() + " " + library.oldest() + " or later")
                  .distinct()
                  .collect(Collectors.joining(", ")),
          failure);
    }
  }

  private static boolean isOlder(String version, String other) {
    int[] numbers = numbers(version);
    return Arrays.compare(numbers, Arrays.copyOf(numbers(other), numbers.length)) < 0;
  }

  private static int[] numbers(String version) {
    return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }

  private static Library netty(String artifact, String type) {
    return new Library("io.netty", "netty-" + artifact, NETTY, "io.netty." + type);
  }

  private static Library jackson(String artifact, String type) {
    return new Library(
        "tools.jackson.core", "jackson-" + artifact, JACKSON, "tools.jackson." + type);
  }
}
