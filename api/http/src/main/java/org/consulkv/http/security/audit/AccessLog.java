package org.consulkv.http.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.base.text.Redaction.HIDDEN;

import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.Redaction;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.request.RequestPath;
import org.consulkv.net.AddressFormat;
import org.consulkv.telemetry.log.RequestLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Describes finished HTTP requests in the agent's log. `agent:read` is enough to read that log, so
/// it hides more than the audit log: a parameter shows its value only if it is known to be
/// harmless.
public record AccessLog(RequestLog log) {
  private static final Logger LOG = LoggerFactory.getLogger("agent.http");
  private static final int MAX_URL_CHARS = 512;
  private static final int MAX_METHOD_CHARS = 16;

  private static final Pattern HARMLESS_PARAMETER =
      Pattern.compile(
          "dc|datacenter|index|wait|stale|max_stale|consistent|cached|cas|flags|recurse|separator"
              + "|limit|depth|passing|tag|near|node|ttl|enable|status|format|loglevel|seconds");

  /// Not anchored, because a proxy may have left its own prefix in front.
  private static final Pattern BEFORE_SECRET =
      Pattern.compile("/v1/(acl/(info|clone|destroy|token|rules/translate)|agent/token)/(?!self$)");

  /// The paths of keys and of the catalog keep their IDs.
  private static final Pattern PATH_OF_DATA = Pattern.compile("/v1/(kv|catalog|health|agent)");

  /// A secret after the wrong separator, as in `/v1/kv/a&token=`, or the user of a URL.
  private static final Pattern MISPLACED_SECRET =
      Pattern.compile("(?i)((token|secret|password)(=|%3D)|:/(?=[^/]*@)).*");

  /// @param status of the response, or [Exchange#CANCELLED] or [Exchange#RETRIED]
  public void finish(Exchange exchange, String method, String target, int status) {
    log.finish(
        exchange.trace(),
        LOG,
        Level.DEBUG,
        line -> describe(line, exchange, method, target, status));
  }

  private static LoggingEventBuilder describe(
      LoggingEventBuilder empty, Exchange exchange, String method, String target, int status) {
    String outcome =
        switch (status) {
          case Exchange.CANCELLED -> "cancelled";
          case Exchange.RETRIED -> "retried";
          default -> Integer.toString(status);
        };
    String ip = exchange.address().name();
    int port = exchange.client() instanceof InetSocketAddress socket ? socket.getPort() : 0;
    LoggingEventBuilder line =
        empty
            .addKeyValue("method", Quoting.abbreviate(method, MAX_METHOD_CHARS))
            .addKeyValue("url", Quoting.abbreviate(withoutSecrets(target), MAX_URL_CHARS))
            .addKeyValue("status", outcome)
            .addKeyValue("request_id", exchange.trace().id())
            .addKeyValue("address", port == 0 ? ip : AddressFormat.hostPort(ip, port));
    String agent = exchange.peer().address();
    return agent.isEmpty() ? line : line.addKeyValue("forwarded_by", agent);
  }

  /// Decodes a target and encodes it again, so that no spelling evades the rules, and the result is
  /// printable ASCII.
  static String withoutSecrets(String target) {
    String path = "";
    try {
      path = pathWithoutSecrets(RequestPath.of(target).cleaned().encoded());
      var query = new StringJoiner("&", "?", "").setEmptyValue("");
      QueryString.of(target).forEach((name, value) -> query.add(parameter(name, value)));
      return path + Redaction.withoutIds(query.toString());
    } catch (RequestPath.Malformed | QueryString.Malformed _) {
      return path + "<malformed>";
    }
  }

  private static String pathWithoutSecrets(String encoded) {
    String path = withoutMisplaced(encoded);
    Matcher prefix = BEFORE_SECRET.matcher(path);
    if (prefix.find()) {
      return path.substring(0, prefix.end())
          + AuditEvent.withoutSecrets(prefix.group(), path.substring(prefix.end()));
    }
    return PATH_OF_DATA.matcher(path).lookingAt() ? path : Redaction.withoutIds(path);
  }

  private static String parameter(String name, String value) {
    String shown = HARMLESS_PARAMETER.matcher(name).matches() ? encoded(value) : HIDDEN;
    return value.isEmpty() ? encoded(name) : encoded(name) + "=" + shown;
  }

  private static String encoded(String text) {
    return withoutMisplaced(URLEncoder.encode(text, UTF_8));
  }

  private static String withoutMisplaced(String text) {
    return MISPLACED_SECRET.matcher(text).replaceFirst("$1" + HIDDEN);
  }
}
