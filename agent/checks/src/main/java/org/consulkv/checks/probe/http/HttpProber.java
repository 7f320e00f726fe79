package org.consulkv.checks.probe.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.checks.definition.HttpExpectations;
import org.consulkv.checks.definition.HttpTarget;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.FirstResult;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.network.GoErrorMessages;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.result.BodySample;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.result.OutputBuffer;
import org.consulkv.net.Ascii;
import org.consulkv.net.HttpProxy;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;

/// Sends an HTTP request, and compares the response with the [HttpExpectations]. A body that ends
/// or hangs before its announced end is critical, because the service's clients fail too. Each
/// probe uses a new connection, because it tests whether new clients can connect.
public final class HttpProber implements Prober {
  private static final int MAX_REDIRECTS = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final Set<Integer> KEEP_METHOD = Set.of(307, 308);

  private final ProbeNetwork network;
  private final Probe probe;
  private final HttpExpectations expected;
  private final Clock clock;
  private final String method;

  /// For the output, which everybody who may discover the service can read.
  private final String shownUrl;

  private final int outputLimit;

  public HttpProber(ProbeNetwork network, Probe probe, Clock clock, int outputLimit) {
    this.network = network;
    this.probe = probe;
    this.clock = clock;
    expected = probe.expectations();
    this.outputLimit = outputLimit;
    method = probe.method().isEmpty() ? "GET" : probe.method();
    shownUrl = SecretUrls.withoutCredentials(probe.url());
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
    return CheckResult.critical(verb + " \"" + shownUrl + "\": " + reason);
  }

  /// @param problem shown after the status line
  private CheckResult result(
      CheckStatus status, HttpResponseParser response, Optional<String> problem) {
    String output =
        "HTTP "
            + method
            + " "
            + shownUrl
            + ": "
            + SecretUrls.withoutParametersOf(probe.url(), response.status().orElseThrow().text())
            + problem.map(text -> " (" + text + ")").orElse("")
            + " Output: "
            + SecretUrls.withoutParametersOf(probe.url(), response.body());
    return new CheckResult(status, output);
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
    private @Nullable BodySample sample; // null without patterns
    private Running search = Running.NONE;
    private @Nullable HttpResponseParser response;
    private Instant firstExpiry = Instant.MAX; // of all certificates, also those of redirects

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
        if (expected.readsBody()) {
          releaseSample();
          sample = network.newSample();
          parser.sampleInto(sample);
        }
      }
      Consumer<Throwable> failed = cause -> end(failure(GoErrorMessages.text(cause)));
      Optional<HttpProxy> proxy = network.proxy(target.tls(), target.hostPort());
      HttpProxy forwarder = proxy.filter(it -> it.forwards(target.tls())).orElse(null);
      HttpExchange exchange =
          new HttpExchange(
              HttpRequestWriter.request(
                  probe, target, requestMethod, withBody, isOrigin, forwarder),
              target.tls() ? channel -> tlsHandler(channel, target) : null,
              parser,
              () -> completed(parser, target, requestMethod, withBody),
              failed);
      Running attempt =
          forwarder == null
              ? network.connect(target.hostPort(), proxy, exchange, failed)
              : network.connect(forwarder, exchange, failed);
      synchronized (this) {
        connection = attempt;
        if (!cancelled) {
          return;
        }
      }
      cancel();
    }

    private SslHandler tlsHandler(Channel channel, HttpTarget target) {
      SslHandler handler =
          network.tls().handler(channel.alloc(), probe.tls(), target.hostPort(), false);
      handler
          .handshakeFuture()
          .addListener(handshake -> {
            if (handshake.isSuccess() && expected.readsCertificates()) {
              noteExpiry(handler.engine().getSession().getPeerCertificates());
            }
          });
      return handler;
    }

    private synchronized void noteExpiry(Certificate[] chain) {
      for (Certificate certificate : chain) {
        Instant expiry = ((X509Certificate) certificate).getNotAfter().toInstant();
        firstExpiry = expiry.isBefore(firstExpiry) ? expiry : firstExpiry;
      }
    }

    /// The result of the final response.
    ///
    /// @param bodyProblem asked only if the check has patterns and the code passes
    private CheckResult evaluate(
        HttpResponseParser answer, Supplier<Optional<String>> bodyProblem) {
      CheckStatus status = expected.statusOf(answer.status().orElseThrow().code());
      if (status != CheckStatus.CRITICAL && answer.isIncomplete()) {
        return result(CheckStatus.CRITICAL, answer, Optional.of("body is incomplete"));
      }
      if (status != CheckStatus.PASSING) {
        return result(status, answer, expected.statusProblem());
      }
      Optional<String> problem = expected.readsBody() ? bodyProblem.get() : Optional.empty();
      if (problem.isPresent()) {
        return result(CheckStatus.CRITICAL, answer, problem);
      }
      synchronized (this) {
        problem = expected.certificateProblem(firstExpiry, clock.now());
      }
      return result(problem.isEmpty() ? CheckStatus.PASSING : CheckStatus.WARNING, answer, problem);
    }

    private void finish(HttpResponseParser answer) {
      BodySample body;
      synchronized (this) {
        body = sample;
        if (body != null && !cancelled) {
          search =
              network.search(
                  expected.searchWork(body),
                  () -> end(evaluate(answer, () -> expected.bodyProblem(body))));
        }
      }
      if (body == null) {
        end(evaluate(answer, Optional::empty));
      }
    }

    private void end(CheckResult result) {
      releaseSample();
      done.accept(result);
    }

    private synchronized void releaseSample() {
      if (sample != null) {
        sample.release();
      }
    }

    private void completed(
        HttpResponseParser answer, HttpTarget target, String requestMethod, boolean withBody) {
      HttpResponseParser.Status status = answer.status().orElseThrow();
      Optional<String> location = redirect(answer);
      if (location.isEmpty()) {
        finish(answer);
      } else if (++redirects >= MAX_REDIRECTS) {
        end(failure("stopped after " + MAX_REDIRECTS + " redirects"));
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
        end(failure(String.valueOf(e.getMessage())));
      }
    }

    /// The target of a redirect; empty if the response is the final one, as one with an expected
    /// code is.
    private Optional<String> redirect(HttpResponseParser answer) {
      boolean isRedirect =
          !probe.disableRedirects()
              && answer
                  .status()
                  .filter(it ->
                      REDIRECTS.contains(it.code()) && !expected.statuses().contains(it.code()))
                  .isPresent();
      return isRedirect ? answer.location() : Optional.empty();
    }

    /// If the service has sent all headers, evaluates what has arrived. A check with patterns
    /// fails.
    @Override
    public CheckResult timedOut(CheckResult withoutOutput) {
      HttpResponseParser current;
      synchronized (this) {
        current = response;
      }
      if (current == null || redirect(current).isPresent()) {
        return withoutOutput;
      }
      return current
          .status()
          .map(_ -> evaluate(current, () -> Optional.of("timed out before the body was searched")))
          .orElse(withoutOutput);
    }

    @Override
    public void cancel() {
      Running current;
      synchronized (this) {
        cancelled = true;
        search.cancel();
        releaseSample();
        current = connection;
      }
      current.cancel();
    }
  }
}
