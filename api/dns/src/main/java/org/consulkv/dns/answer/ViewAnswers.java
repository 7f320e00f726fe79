package org.consulkv.dns.answer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.NoViewException;
import org.consulkv.cache.view.ViewAnswer;
import org.consulkv.cache.view.Views;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Target;
import org.consulkv.dns.lookup.Target.Kind;
import org.consulkv.dns.lookup.Topic;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.xbill.DNS.Name;

/// Answers from the agent's cache, which asks servers as needed: all queries of a client agent, and
/// those that a server cannot answer from its state.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked.
///
/// @param node the name of this agent
/// @param serial returns the current serial number of the zone
/// @param workers build large responses
public record ViewAnswers(
    Views views,
    Cluster cluster,
    String node,
    SharedAnswers shared,
    MissingNames missing,
    LongSupplier serial,
    Executor workers) {
  /// Answers a query about a service from its instances; at once if the agent follows them and has
  /// built the response.
  ///
  /// @return empty if [#lookUp] must answer: the service has no view, or an instance has a name in
  ///   the agent's domains as its address
  public CompletableFuture<Optional<EncodedAnswer>> ofService(LookupRequest request, String token) {
    Topic topic = request.topic();
    var subject = new ServiceSubject(topic.service().orElseThrow());
    if (!missing.areFrequent(Kind.SERVICE, request.config())
        || views.peek(subject, topic.datacenter(), token).isPresent()) {
      return fromView(request, subject, token, false);
    }
    return missing
        .decide(request, new Target(Kind.SERVICE, subject.name()), token)
        .thenCompose(verdict ->
            switch (verdict) {
              case ASK -> fromView(request, subject, token, false);
              case ASK_CHARGED -> fromView(request, subject, token, true);
              case MISSING -> completedFuture(encode(request, missing.result(Kind.SERVICE)));
              case OVER_BUDGET -> completedFuture(Optional.empty());
            });
  }

  /// @param isCharged whether the call has taken a token from the budget of missing names
  private CompletableFuture<Optional<EncodedAnswer>> fromView(
      LookupRequest request, ServiceSubject subject, String token, boolean isCharged) {
    Topic topic = request.topic();
    return views
        .get(subject, topic.datacenter(), token, StalenessPolicy.ofService(request.config()))
        .thenCompose(found -> {
          View<Health> view = found.value();
          if (view.isEmpty() && !found.wasKnown()) { // one that is read often is followed
            missing.count(Kind.SERVICE, view.position().permissions() != 0);
          } else if (isCharged && !view.isEmpty()) {
            missing.refund(Kind.SERVICE);
          }
          // Only through compression do the records of a shared response get each client's
          // spelling.
          DnsQuery general = request.query().general(request.config().compression());
          return encode(
              request,
              general,
              found,
              view.rows().size(),
              name ->
                  new Lookup(
                          request.zone().in(topic.datacenter()),
                          QueryExecutor.NONE,
                          serial.getAsLong())
                      .answer(
                          InstanceSet.of(view),
                          view.position().permissions() != 0,
                          request.question().of(name)));
        })
        .exceptionally(failure -> {
          reportIfUnexpected(failure);
          return Optional.empty();
        });
  }

  static void reportIfUnexpected(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (!(cause instanceof NoViewException || cause instanceof ApiException)) {
      AsyncErrors.report(cause);
    }
  }

  /// Answers any query with a [RemoteLookup], or with a stale result.
  ///
  /// The cache tries each server once. If it has no result, a call of its own waits for a server as
  /// any request does, and gets the reason of a refusal. The client's address is sent only in such
  /// a call, so that all clients share one view. In an outage they all get the same order.
  ///
  /// @return empty for an address that the catalog does not contain
  public CompletableFuture<Optional<EncodedAnswer>> lookUp(LookupRequest request, String token) {
    Optional<Answer> local =
        Lookup.withoutCatalog(request.zone(), request.question(), serial.getAsLong());
    if (local.isPresent()) {
      return completedFuture(local.map(it -> encode(request, it)));
    }
    Target target = Target.of(request.zone(), request.question());
    Kind kind = target.kind();
    if (!missing.areFrequent(kind, request.config())) {
      return ask(request, kind, token, false);
    }
    Optional<ViewAnswer<LookupResult>> last =
        views
            .peek(RemoteLookup.of(request, node, null), request.topic().datacenter(), token)
            .map(found -> found.with(found.value().rows().getFirst()));
    if (last.isPresent() && !last.get().value().isMiss()) {
      return ask(request, kind, token, false);
    }
    return missing
        .decide(request, target, token)
        .thenCompose(verdict ->
            switch (verdict) {
              case ASK -> ask(request, kind, token, false);
              case ASK_CHARGED -> ask(request, kind, token, true);
              case MISSING -> completedFuture(encode(request, missing.result(kind)));
              case OVER_BUDGET ->
                  last.map(miss -> repeat(request, kind, token, miss))
                      .orElseGet(() -> refuse(kind));
            });
  }

  private CompletableFuture<Optional<EncodedAnswer>> repeat(
      LookupRequest request, Kind kind, String token, ViewAnswer<LookupResult> miss) {
    return miss.contact().last().compareTo(MissingNames.MAX_AGE) <= 0
        ? completedFuture(encode(request, miss.value()))
        : ask(request, kind, token, false);
  }

  /// Most addresses are not in the catalog, so their reverse lookups still go to the recursors.
  private static CompletableFuture<Optional<EncodedAnswer>> refuse(Kind kind) {
    return kind == Kind.ADDRESS
        ? completedFuture(Optional.empty())
        : CompletableFuture.failedFuture(
            new ApiException(
                ErrorKind.TOO_MANY_REQUESTS, "too many DNS queries for names that do not exist"));
  }

  /// @param isCharged whether the call has taken a token from the budget of missing names
  private CompletableFuture<Optional<EncodedAnswer>> ask(
      LookupRequest request, Kind kind, String token, boolean isCharged) {
    Name name = request.question().name();
    Demand demand =
        request.zone().representative(request.question()).equals(name)
            ? StalenessPolicy.ofLookup(request.config())
            : StalenessPolicy.ofSharedLookup(request.config(), MissingNames.MAX_AGE);
    long deadlineNanos = cluster.router().nanos() + RemoteLookup.TIMEOUT.toNanos();
    return views
        .get(RemoteLookup.of(request, node, null), request.topic().datacenter(), token, demand)
        .thenCompose(found -> {
          LookupResult result = found.value().rows().getFirst();
          boolean isCurrent = found.source() != ViewAnswer.Source.LAST_KNOWN;
          if (isCurrent) {
            countIfMiss(kind, result);
          }
          if (isCharged && !result.isMiss()) {
            missing.refund(kind);
          }
          return result.dependsOnAsker() && isCurrent
              ? execute(request, kind, token)
              : encode(
                  request,
                  request.query().general(false),
                  found,
                  result.choiceCount(),
                  _ -> toAnswer(request, result));
        })
        .exceptionallyCompose(failure ->
            AsyncErrors.cause(failure) instanceof NoViewException
                    && cluster.router().nanos() - deadlineNanos < 0
                ? execute(request, kind, token)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Optional<EncodedAnswer>> execute(
      LookupRequest request, Kind kind, String token) {
    var options =
        CallOptions.of(token, StalenessPolicy.options(request.config()))
            .in(request.topic().datacenter());
    return cluster
        .execute(RemoteLookup.of(request, node, request.question().asker()), options)
        .exceptionallyCompose(failure ->
            RpcErrors.isUnknownDatacenter(failure)
                ? completedFuture(LookupResult.NO_NAME)
                : CompletableFuture.failedFuture(failure))
        .thenApply(result -> {
          countIfMiss(kind, result);
          return encode(request, result);
        });
  }

  private void countIfMiss(Kind kind, LookupResult result) {
    if (result.isMiss()) {
      missing.count(kind, result.restricted());
    }
  }

  private Optional<EncodedAnswer> encode(LookupRequest request, LookupResult result) {
    return toAnswer(request, result).map(it -> encode(request, it));
  }

  private static EncodedAnswer encode(LookupRequest request, Answer answer) {
    var builder = new ResponseBuilder(request.config(), false);
    return request.encode(request.query().general(false), answer, builder);
  }

  private Optional<Answer> toAnswer(LookupRequest request, LookupResult result) {
    Name name = request.question().name();
    return result.toAnswer(name, request.zone().answering(name).soa(serial.getAsLong()));
  }

  /// Builds a response once for each version of a view.
  ///
  /// @param answer gets the name as the general query spells it
  private CompletableFuture<Optional<EncodedAnswer>> encode(
      LookupRequest request,
      DnsQuery general,
      ViewAnswer<? extends View<?>> found,
      int choices,
      Function<Name, Optional<Answer>> answer) {
    var builder =
        new ResponseBuilder(request.config(), found.source() == ViewAnswer.Source.LAST_KNOWN);
    Name name = Objects.requireNonNull(general.question()).getName();
    Executor executor = choices > SharedAnswers.LARGE_CHOICES ? workers : Runnable::run;
    return shared.find(
        SharedAnswers.Key.of(general, builder, found.value().subject().getClass()),
        found.value(),
        () ->
            CompletableFuture.supplyAsync(
                () -> answer.apply(name).map(it -> request.encode(general, it, builder)),
                executor));
  }
}
