package org.consulkv.telemetry.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.config.telemetry.StatsdConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends measurements to StatsD, Statsite and DogStatsD. Each collector has its own thread and a
/// short queue, so a slow one only loses its own values.
///
/// Threading: thread-safe.
final class StatsdExporter implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Fits into one Ethernet frame.
  static final int PACKET_BYTES = 1400;

  private static final Logger LOG = LoggerFactory.getLogger(StatsdExporter.class);
  private static final int MAX_QUEUED_INTERVALS = 10;

  private final List<Collector> collectors = new ArrayList<>();

  StatsdExporter(StatsdConfig config) {
    add(config.statsd(), StatsdTransport::datagrams, Measurement::statsd);
    add(config.statsite(), StatsdTransport.Tcp::new, Measurement::statsd);
    add(config.dogstatsd(), StatsdTransport::datagrams, it -> it.dogstatsd(config.dogstatsdTags()));
  }

  private void add(
      String address,
      Function<String, StatsdTransport> transport,
      Function<Measurement, String> format) {
    if (!address.isEmpty()) {
      collectors.add(new Collector(address, transport.apply(address), format));
    }
  }

  /// Queues the measurements for all collectors.
  void send(List<Measurement> measurements) {
    if (!measurements.isEmpty()) {
      collectors.forEach(it -> it.sender.execute(() -> it.deliver(measurements)));
    }
  }

  @Override
  public void close() {
    collectors.forEach(Collector::close);
  }

  private static final class Collector {
    private final String address;
    private final StatsdTransport transport;
    private final Function<Measurement, String> format;
    private final ThreadPoolExecutor sender =
        ThreadPool.of(
            "statsd", 1, MAX_QUEUED_INTERVALS, new ThreadPoolExecutor.DiscardOldestPolicy());

    /// Confined to the sender's thread.
    private boolean failing;

    Collector(String address, StatsdTransport transport, Function<Measurement, String> format) {
      this.address = address;
      this.transport = transport;
      this.format = format;
    }

    void deliver(List<Measurement> measurements) {
      try {
        transport.send(packets(measurements));
        failing = false;
      } catch (IOException e) {
        if (!failing && !sender.isShutdown()) {
          warn(e);
        }
        failing = true;
      }
    }

    /// A line that does not fit into a packet is left out, because it would fail the rest.
    private List<byte[]> packets(List<Measurement> measurements) {
      List<byte[]> packets = new ArrayList<>();
      var packet = new ByteArrayOutputStream();
      for (Measurement measurement : measurements) {
        byte[] line = (format.apply(measurement) + "\n").getBytes(UTF_8);
        if (line.length > PACKET_BYTES) {
          continue;
        }
        if (packet.size() + line.length > PACKET_BYTES) {
          packets.add(packet.toByteArray());
          packet.reset();
        }
        packet.writeBytes(line);
      }
      packets.add(packet.toByteArray());
      return packets;
    }

    void close() {
      var _ = sender.shutdownNow();
      try {
        transport.close();
      } catch (IOException e) {
        warn(e);
      }
    }

    private void warn(IOException e) {
      LOG.atWarn()
          .addKeyValue("address", address)
          .addKeyValue("error", e.getMessage())
          .log("failed to send metrics to a collector");
    }
  }
}
