package org.consulkv.embedded.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.consulkv.embedded.EmbeddedCluster;
import org.jspecify.annotations.Nullable;

/// Controls an [EmbeddedCluster] with lines of text. `consul-kv-junit` uses it from another class
/// loader. It is not meant for applications.
///
/// Threading: calls must not overlap.
public final class ClusterControl implements UnaryOperator<String> {
  private final Consumer<String> log;
  private @Nullable EmbeddedCluster cluster;

  /// Creates an instance without a cluster; the command `start` starts one.
  ///
  /// @param log gets the entries of [CapturedLog] until the command `stop`, from any thread
  public ClusterControl(Consumer<String> log) {
    this.log = log;
  }

  /// Executes a command, whose words are separated by spaces, and returns its result.
  @Override
  public String apply(String command) {
    List<String> words = List.of(command.split(" ", -1));
    switch (words.getFirst()) {
      case "start" -> {
        CapturedLog.READERS.add(log);
        cluster =
            EmbeddedCluster.start(
                Integer.parseInt(words.get(1)), URLDecoder.decode(words.get(2), UTF_8));
        return cluster.servers().stream()
            .map(server -> server.address() + " " + server.dnsPort())
            .collect(Collectors.joining(" "));
      }
      case "leader" -> {
        return Integer.toString(started().leader());
      }
      case "advance" -> started().advance(Duration.parse(words.get(1)));
      case "cut" -> started().cut(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
      case "stop-server" -> started().stop(Integer.parseInt(words.get(1)));
      case "restart-server" -> started().restart(Integer.parseInt(words.get(1)));
      case "heal" -> started().heal();
      case "checkpoint" -> started().checkpoint();
      case "reset" -> started().reset();
      case "stop" -> stop();
      default -> throw new IllegalArgumentException("unknown command: " + command);
    }
    return "";
  }

  private EmbeddedCluster started() {
    return Objects.requireNonNull(cluster, "the cluster was not started");
  }

  private void stop() {
    try {
      if (cluster != null) {
        cluster.close();
      }
    } finally {
      CapturedLog.READERS.remove(log);
    }
  }
}
