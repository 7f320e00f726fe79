package org.consulkv.checks;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.base.text.Ascii;
import org.jspecify.annotations.Nullable;

/// Sends an HTTP request: 2xx is passing, 429 is a warning, anything else is critical. Only the
/// status line determines the result; an error after it truncates the output. Each probe uses a new
/// connection, because it tests whether new clients can connect.
final class HttpProber implements Prober {
  private static final int MAX_REDIRECTS = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final Set<Integer> KEEP_METHOD = Set.of(307, 308);

  private final ProbeNetwork network;
  private final Probe.Http probe;
  private final String method;
  private final int outputLimit;

  HttpProber(ProbeNetwork network, Probe.Http probe, int outputLimit) {
    this.network = network;
    this.probe = probe;
    this.outputLimit = outputLimit;
    method = probe.method().isEmpty() ? "GET" : probe.method();
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    Attempt attempt = new Attempt(new FirstResult(done));
    try {
      attempt.send(HttpTarget.parse(probe.url()), method, true);
    } catch (IllegalArgumentException e) {
      attempt.done.accept(failure(String.valueOf(e.getMessage())));
    }
    return attempt;
  }

  @Override
  public CheckResult timedOut(Duration timeout) {
    return failure("context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
  }

  private CheckResult failure(String reason) {
    String verb = method.substring(0, 1) + Ascii.lower(method.substring(1));
    return CheckResult.critical(
        verb + " \"" + HttpTarget.withoutPassword(probe.url()) + "\": " + reason);
  }

  private CheckResult evaluate(HttpResponseParser.Status status, String body) {
    String output =
        "HTTP "
            + method
            + " "
            + HttpTarget.withoutPassword(probe.url())
            + ": "
            + status.text()
            + " Output: "
            + body;
    if (status.code() >= 200 && status.code() <= 299) {
      return CheckResult.passing(output);
    }
    return status.code() == 429 ? CheckResult.warning(output) : CheckResult.critical(output);
  }

  /// One probe: the request, and those for redirects.
  ///
  /// Threading: mutable fields are guarded by this object's lock; the requests are sequential.
  private final class Attempt implements Running {
    private final FirstResult done;
    private @Nullable HttpTarget origin;
    private int redirects;
    private boolean cancelled;
    private Running connection = Running.NONE;
    private @Nullable HttpResponseParser response;

    Attempt(FirstResult done) {
      this.done = done;
    }

    void send(HttpTarget target, String requestMethod, boolean withBody) {
      HttpResponseParser parser =
          new HttpResponseParser(requestMethod.equals("HEAD"), new OutputBuffer(outputLimit));
      boolean isOrigin;
      synchronized (this) {
        origin = origin == null ? target : origin;
        isOrigin = origin.hostPort().equals(target.hostPort());
        response = parser;
      }
      Consumer<Throwable> failed = cause -> done.accept(failure(GoErrorMessages.text(cause)));
      HttpExchange exchange =
          new HttpExchange(
              HttpRequestWriter.request(probe, target, requestMethod, withBody, isOrigin),
              target.tls()
                  ? channel ->
                      network.tls().handler(channel.alloc(), probe.tls(), target.hostPort(), false)
                  : null,
              parser,
              () -> completed(parser, target, requestMethod, withBody),
              failed);
      Running attempt =
          ConnectAttempt.to(
              target.hostPort(), network.hostResolver(), network.tcp(), exchange, failed);
      synchronized (this) {
        connection = attempt;
        if (!cancelled) {
          return;
        }
      }
      attempt.cancel();
    }

    private void completed(
        HttpResponseParser answer, HttpTarget target, String requestMethod, boolean withBody) {
      HttpResponseParser.Status status = answer.status().orElseThrow();
      Optional<String> location = redirect(answer);
      if (location.isEmpty()) {
        done.accept(evaluate(status, answer.body()));
      } else if (++redirects >= MAX_REDIRECTS) {
        done.accept(failure("stopped after " + MAX_REDIRECTS + " redirects"));
      } else {
        follow(target, location.get(), status.code(), requestMethod, withBody);
      }
    }

    private void follow(
        HttpTarget from, String location, int code, String requestMethod, boolean withBody) {
      boolean keepMethod = KEEP_METHOD.contains(code);
      try {
        send(
            from.resolve(location),
            keepMethod || requestMethod.equals("HEAD") ? requestMethod : "GET",
            withBody && keepMethod);
      } catch (IllegalArgumentException e) {
        done.accept(failure(String.valueOf(e.getMessage())));
      }
    }

    /// The target of a redirect; empty if the response is the final one.
    private Optional<String> redirect(HttpResponseParser answer) {
      boolean isRedirect =
          !probe.disableRedirects()
              && answer.status().filter(it -> REDIRECTS.contains(it.code())).isPresent();
      return isRedirect ? answer.location() : Optional.empty();
    }

    /// If the service has sent its status, that is the result, even if the rest of the response is
    /// late.
    @Override
    public CheckResult timedOut(CheckResult withoutOutput) {
      HttpResponseParser current;
      synchronized (this) {
        current = response;
      }
      if (current == null || redirect(current).isPresent()) {
        return withoutOutput;
      }
      return current.status().map(status -> evaluate(status, current.body())).orElse(withoutOutput);
    }

    @Override
    public void cancel() {
      Running current;
      synchronized (this) {
        cancelled = true;
        current = connection;
      }
      current.cancel();
    }
  }
}
