package org.consulkv.telemetry.metrics;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.micrometer.registry.otlp.OtlpMetricsSender;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.http.HttpClients;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Redaction;
import org.consulkv.net.RequestedPause;
import org.consulkv.ports.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the requests of [OtlpExporter], and logs the first of a series of equal problems.
/// Micrometer's own sender reads a response of any length and duration, and logs its body, which
/// may repeat the credentials.
///
/// Threading: thread-safe.
///
/// @see "OTLP Specification, OTLP/HTTP Response"
final class OtlpSender implements OtlpMetricsSender {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpExporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_RESPONSE_BYTES = 1 << 16;
  private static final int MAX_MESSAGE_CHARS = 512;

  /// The field of `ExportMetricsServiceResponse`, and the two of its message.
  private static final int PARTIAL_SUCCESS = 1;

  private static final int REJECTED_DATA_POINTS = 1;
  private static final int ERROR_MESSAGE = 2;

  private enum Outcome {
    ACCEPTED,
    WARNED,
    REJECTED,
    THROTTLED,
    FAILED
  }

  private final Clock clock;
  private volatile Outcome last = Outcome.ACCEPTED;
  private volatile long resumeNanos;

  OtlpSender(Clock clock) {
    this.clock = clock;
    resumeNanos = clock.nanos();
  }

  @Override
  public void send(Request metrics) {
    if (clock.nanos() - resumeNanos < 0) {
      return;
    }
    try {
      HttpResponse<byte[]> response = post(metrics);
      last =
          response.statusCode() / 100 == 2
              ? accepted(metrics, response.body())
              : refused(metrics, response);
    } catch (IOException | IllegalArgumentException e) {
      if (last != Outcome.FAILED) {
        LOG.atWarn()
            .addKeyValue("address", metrics.getAddress())
            .setCause(e)
            .log("failed to send metrics to a collector");
      }
      last = Outcome.FAILED;
    }
  }

  private static HttpResponse<byte[]> post(Request metrics) throws IOException {
    URI uri = URI.create(metrics.getAddress());
    var request = HttpClients.request(uri).header("Content-Type", "application/x-protobuf");
    metrics.getHeaders().forEach(request::setHeader);
    var post = request.POST(BodyPublishers.ofByteArray(metrics.getMetricsData())).build();
    var client = HttpClients.client(uri, List.of()).version(HttpClient.Version.HTTP_1_1);
    return HttpClients.exchange(client, post, TIMEOUT, MAX_RESPONSE_BYTES, uri.getHost());
  }

  private Outcome refused(Request metrics, HttpResponse<byte[]> response) throws IOException {
    Duration pause =
        RequestedPause.of(name -> response.headers().firstValue(name).orElse(""), clock.now());
    if (pause.isZero()) {
      throw new IOException("the collector responded with status " + response.statusCode());
    }
    resumeNanos = clock.nanos() + pause.toNanos();
    if (last != Outcome.THROTTLED) {
      LOG.atWarn()
          .addKeyValue("address", metrics.getAddress())
          .addKeyValue("status", response.statusCode())
          .addKeyValue("pause", GoDuration.format(pause))
          .log("a collector has refused metrics, and asks for a pause");
    }
    return Outcome.THROTTLED;
  }

  private Outcome accepted(Request metrics, byte[] body) {
    UnknownFieldSet partial;
    try {
      partial = UnknownFieldSet.parseFrom(bytes(UnknownFieldSet.parseFrom(body), PARTIAL_SUCCESS));
    } catch (InvalidProtocolBufferException _) {
      return Outcome.ACCEPTED; // the status says so, and some receivers add plain text or JSON
    }
    List<Long> counts = partial.getField(REJECTED_DATA_POINTS).getVarintList();
    long rejected = counts.isEmpty() ? 0 : counts.getLast();
    String message = bytes(partial, ERROR_MESSAGE).toStringUtf8();
    if (rejected == 0 && message.isEmpty()) {
      return Outcome.ACCEPTED;
    }
    Outcome outcome = rejected == 0 ? Outcome.WARNED : Outcome.REJECTED;
    if (outcome != last) {
      LOG.atWarn()
          .addKeyValue("address", metrics.getAddress())
          .addKeyValue("rejected", rejected)
          .addKeyValue("error", withoutCredentials(message, metrics))
          .log("a collector has rejected data points, or warns of them");
    }
    return outcome;
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    List<ByteString> values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getLast();
  }

  /// Hides the last word of each header, which follows a scheme such as `Bearer`.
  private static String withoutCredentials(String message, Request metrics) {
    String text = message;
    for (String header : metrics.getHeaders().values()) {
      String secret = header.strip().replaceFirst(".* ", "");
      text = secret.isEmpty() ? text : text.replace(secret, Redaction.HIDDEN);
    }
    return text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS));
  }
}
