package org.consulkv.http.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.CacheControl;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.node.outage.LocalInstances;
import org.consulkv.node.outage.StaleRead;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.log.Consistency;

/// A forwarded GET that allows stale data, and so gets its last answer if no server gives one.
///
/// Threading: immutable, so thread-safe.
final class ForwardedStaleRead implements StaleRead {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Response.HeaderName AGE = Response.HeaderName.of("Age");

  /// Parameters that do not select the data.
  private static final Set<String> OPTIONS = Set.of("index", "wait", "stale", "max_stale", "token");

  /// The routes of discovery and of keys. Others can return secrets, or decide about locks.
  private static final List<String> CATALOG_PATHS = List.of("/v1/catalog/", "/v1/health/");

  private static final Set<String> KEY_PATHS = Set.of("/v1/kv/", "/v1/kv-health/");
  private static final Set<String> INSTANCE_PATHS =
      Set.of("/v1/health/service/", "/v1/health/connect/", "/v1/health/ingress/");

  private final ApiRequest request;
  private final String token;
  private final long index;
  private final Duration maxAge;
  private final RoutedCall call;
  private final Function<RoutedCall, CompletableFuture<Bytes>> sender;

  private ForwardedStaleRead(
      ApiRequest request,
      ReadOptions options,
      RoutedCall call,
      Function<RoutedCall, CompletableFuture<Bytes>> sender) {
    this.request = request;
    token = request.effectiveToken();
    index = options.index();
    Duration oldest = CacheControl.of(request.header("Cache-Control")).oldest();
    maxAge =
        options
            .maxStale()
            .filter(limit -> limit.isPositive() && limit.compareTo(oldest) < 0)
            .orElse(oldest);
    this.call = call;
    this.sender = sender;
  }

  /// @return empty if the request must not get a last answer
  static Optional<ForwardedStaleRead> of(
      ApiRequest request, RoutedCall call, Function<RoutedCall, CompletableFuture<Bytes>> sender) {
    if (!request.methodName().equals("GET")
        || (request.query().isEmpty() && request.settings().discoveryMaxStale().isZero())
        || !keepsAnswers(request)) {
      return Optional.empty();
    }
    try {
      ReadOptions options = ReadHandler.requestedOptions(request);
      return options.consistency() == Consistency.STALE
          ? Optional.of(new ForwardedStaleRead(request, options, call, sender))
          : Optional.empty();
    } catch (ApiException _) {
      return Optional.empty(); // the server returns the error
    }
  }

  private static boolean keepsAnswers(ApiRequest request) {
    String path = request.route().path();
    return KEY_PATHS.contains(path)
        || CATALOG_PATHS.stream().anyMatch(path::startsWith)
        || executesQuery(request);
  }

  /// Of the routes of prepared queries, only the execution is cached. The others show their tokens.
  private static boolean executesQuery(ApiRequest request) {
    return request.route().path().equals("/v1/query/") && request.route().has(Route.Trait.CACHED);
  }

  @Override
  public String token() {
    return token;
  }

  @Override
  public byte[] question() {
    return String.join(
            "\n",
            "http",
            request.path(),
            request.query().rawWithout(OPTIONS),
            request.header("X-Consul-Namespace"),
            request.header("X-Consul-Partition"))
        .getBytes(UTF_8);
  }

  @Override
  public String destination() {
    return (executesQuery(request) ? "query " : "http ") + request.query().first("dc");
  }

  @Override
  public Duration timeout() {
    return TIMEOUT;
  }

  /// A blocking query that has this answer already would repeat itself without a pause.
  @Override
  public boolean accepts(Bytes answer, Duration age) {
    return age.compareTo(maxAge) <= 0
        && (index == 0 || ForwardedResponse.decode(answer).index() > index);
  }

  @Override
  public Optional<Bytes> keyPrefix() {
    return KEY_PATHS.contains(request.route().path())
        ? Optional.of(request.rest())
        : Optional.empty();
  }

  @Override
  public CompletableFuture<Bytes> send(boolean waits) {
    return sender.apply(waits ? call : call.withoutWaiting());
  }

  @Override
  public Verdict judge(Bytes answer) {
    ForwardedResponse response = ForwardedResponse.decode(answer);
    return switch (response.status()) {
      case 200, 404 ->
          response.isLong() ? Verdict.Other.OUTDATED : new Verdict.Keep(lastContact(response));
      case 403 -> Verdict.Other.DENIED;
      default -> response.status() >= 500 ? Verdict.Other.UNAVAILABLE : Verdict.Other.UNRELATED;
    };
  }

  private static Duration lastContact(ForwardedResponse response) {
    String millis =
        Response.of(response.status())
            .headerLines(response.lines().shared())
            .headerValue(Headers.LAST_CONTACT);
    return millis.isEmpty() ? Duration.ZERO : Duration.ofMillis(Long.parseLong(millis));
  }

  /// The response with a last answer: it states its age, and lacks the local instances that fail.
  Response lastKnown(Bytes answer, Duration age, LocalInstances local) {
    ForwardedResponse last = ForwardedResponse.decode(answer);
    String lines =
        new String(last.lines().shared(), ISO_8859_1)
            .replaceAll("(?im)^X-Consul-(Knownleader|Lastcontact):.*\r\n", "");
    Response reply =
        Response.of(last.status())
            .restore(lines.getBytes(ISO_8859_1), last.index())
            .header(Headers.KNOWN_LEADER, "false")
            .header(Headers.LAST_CONTACT, age.toMillis())
            .header(AGE, age.toSeconds());
    boolean hasInstances =
        last.status() == 200
            && (executesQuery(request) || INSTANCE_PATHS.contains(request.route().path()));
    Bytes body = hasInstances ? withoutFailing(last.body(), local) : last.body();
    return body.isEmpty() ? reply : reply.body(body.shared());
  }

  private Bytes withoutFailing(Bytes body, LocalInstances local) {
    boolean onlyPassing =
        request.query().has("passing") && !request.query().first("passing").equals("false");
    return InstanceLists.without(
        body,
        instance ->
            local.isHere(instance.datacenter(), instance.node())
                && local.fails(instance.id(), onlyPassing));
  }
}
