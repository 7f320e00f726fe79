package org.consulkv.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.net.RequestedPause;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// The response of a webhook, in a form that everybody may see.
///
/// @param body its start, as one printable line without the secrets of the request
/// @param retryAfter the pause that it asks for; zero for none
public record Answer(int status, String body, Duration retryAfter) {
  private static final int READ_BYTES = 4096;
  private static final int SHOWN_CHARS = 200;
  private static final Duration BODY_TIMEOUT = Duration.ofSeconds(1);

  public static Answer read(Response response, Instant now) {
    String text = withoutSecrets(start(response), response.request());
    String line = text.replaceAll("<[^<>]*>", " ").replaceAll("[\\p{C}\\p{Z}]+", " ").strip();
    return new Answer(
        response.status(),
        Quoting.abbreviate(line, SHOWN_CHARS),
        RequestedPause.of(response::header, now));
  }

  public boolean isAccepted() {
    return status >= 200 && status < 300;
  }

  /// Such as `status 410: channel_is_archived`.
  public String describe() {
    return "status "
        + status
        + (retryAfter.isZero() ? "" : " (retry after " + retryAfter.toSeconds() + "s)")
        + (body.isEmpty() ? "" : ": " + body);
  }

  private static String start(Response response) {
    var bytes = new ByteArrayOutputStream();
    try {
      response.setReadTimeout(BODY_TIMEOUT);
      while (bytes.size() < READ_BYTES) {
        int next = response.body().read();
        if (next < 0) {
          return bytes.toString(UTF_8);
        }
        bytes.write(next);
      }
    } catch (IOException _) {
      // The status counts, with as much of the body as has arrived.
    }
    // The last word may be the start of a secret.
    String text = bytes.toString(UTF_8);
    return text.substring(0, text.lastIndexOf(' ') + 1);
  }

  /// Error pages quote the path, and Mattermost names the ID of the webhook.
  private static String withoutSecrets(String body, Request request) {
    Stream<String> credentials =
        request.headers().entrySet().stream()
            .filter(it -> !List.of("Content-Type", "X-Consul-Index").contains(it.getKey()))
            .flatMap(it -> it.getValue().stream());
    String target = request.pathAndQuery();
    List<String> secrets =
        Stream.concat(Stream.of(target), credentials)
            .flatMap(it -> Stream.of(it.split("%\\p{XDigit}{2}|[^\\w-]")))
            .filter(it -> it.length() >= SecretUrls.MIN_SECRET_CHARS)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String text = SecretUrls.redact(target.length() > 1 ? body.replace(target, "/...") : body);
    for (String secret : secrets) {
      text = text.replace(secret, "...");
    }
    return text;
  }
}
