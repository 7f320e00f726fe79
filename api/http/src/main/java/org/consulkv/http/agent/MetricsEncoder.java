package org.consulkv.http.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.telemetry.metrics.MetricsDump;
import tools.jackson.core.JsonGenerator;

/// Writes the compact form of [AgentJson#METRICS], and encodes only the series that differ from the
/// previous dump. Within an interval those are few, and many gauges outlast it, too.
///
/// Threading: guarded by its own lock.
final class MetricsEncoder {
  private static final byte[] COUNTERS = "],\"Points\":[],\"Counters\":[".getBytes(US_ASCII);
  private static final byte[] SAMPLES = "],\"Samples\":[".getBytes(US_ASCII);
  private static final byte[] END = "]}".getBytes(US_ASCII);

  private final Elements<MetricsDump.Gauge> gauges = new Elements<>(AgentJson.GAUGE);
  private final Elements<MetricsDump.Summary> counters = new Elements<>(AgentJson.SUMMARY);
  private final Elements<MetricsDump.Summary> samples = new Elements<>(AgentJson.SUMMARY);

  synchronized byte[] encode(MetricsDump dump) {
    byte[] start = ("{\"Timestamp\":\"" + dump.timestamp() + "\",\"Gauges\":[").getBytes(US_ASCII);
    byte[][] parts = {
      start,
      gauges.encode(dump.gauges()),
      COUNTERS,
      counters.encode(dump.counters()),
      SAMPLES,
      samples.encode(dump.samples()),
      END
    };
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuffer out = ByteBuffer.allocate(length);
    for (byte[] part : parts) {
      out.put(part);
    }
    return out.array();
  }

  /// The elements of one array, with their JSON.
  ///
  /// Threading: guarded by the lock of its owner.
  private static final class Elements<T> {
    private final JsonMapping<T> mapping;
    private final ByteArrayOutputStream element = new ByteArrayOutputStream();
    private List<T> values = List.of();
    private byte[][] encoded = {};
    private byte[] joined = {};

    Elements(JsonMapping<T> mapping) {
      this.mapping = mapping;
    }

    /// Returns the elements with commas between them.
    byte[] encode(List<T> newer) {
      if (!newer.equals(values)) {
        byte[][] next = new byte[newer.size()][];
        int length = Math.max(0, next.length - 1);
        try (JsonGenerator json = Json.generator(element, false)) {
          for (int i = 0; i < next.length; i++) {
            next[i] = encode(json, newer.get(i), i, i + encoded.length - next.length);
            length += next[i].length;
          }
        }
        joined = join(next, length);
        encoded = next;
      }
      values = newer;
      return joined;
    }

    /// An element is usually as far from the start as it was, or as far from the end.
    private byte[] encode(JsonGenerator json, T value, int fromStart, int fromEnd) {
      if (wasAt(fromStart, value)) {
        return encoded[fromStart];
      }
      if (wasAt(fromEnd, value)) {
        return encoded[fromEnd];
      }
      element.reset();
      mapping.write(json, value);
      json.flush();
      return element.toByteArray();
    }

    private boolean wasAt(int position, T value) {
      return position >= 0
          && position < encoded.length
          && Objects.equals(values.get(position), value);
    }

    private static byte[] join(byte[][] elements, int length) {
      byte[] all = new byte[length];
      int position = 0;
      for (byte[] one : elements) {
        if (position > 0) {
          all[position++] = ',';
        }
        System.arraycopy(one, 0, all, position, one.length);
        position += one.length;
      }
      return all;
    }
  }
}
