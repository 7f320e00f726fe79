package org.consulkv.dns.answer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.dns.answer.SharedAnswers.Found;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Topic;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.discovery.query.QueryResult;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.xbill.DNS.Record;

/// Answers from a server's state: the queries of its own clients, and the [RemoteLookup]s of other
/// agents. Both have passed the read barrier before.
///
/// Threading: thread-safe. Futures complete on threads that must not be blocked.
///
/// @param serial returns the current serial number of the zone
public record CatalogAnswers(
    Server server, SharedAnswers shared, LongSupplier serial, Queries queries) {
  /// Provides the prepared queries.
  public interface Queries {
    /// @param node of the agent that received the DNS query, to which `near` can refer
    /// @param token the secret of that agent's token for DNS, for queries without their own
    QueryExecutor of(CallerId caller, String node, String token);
  }

  /// Answers a client of this server.
  ///
  /// @param lastChange from before this call
  /// @return has no answer for an address that the catalog does not contain
  public CompletableFuture<Found<Optional<EncodedAnswer>>> answer(
      LookupRequest request, Caller caller, String token, Indexed<Long> lastChange) {
    Zone zone = request.zone();
    Topic topic = request.topic();
    DnsQuery general = request.query().general(false);
    var builder = new ResponseBuilder(request.config(), false);
    QueryExecutor prepared = queries.of(caller.id(), server.config().nodeName(), token);
    return read(
        caller,
        topic,
        request.question(),
        prepared,
        (catalog, executed) -> {
          var lookup = new Lookup(zone, executed, serial.getAsLong());
          Supplier<Optional<EncodedAnswer>> build =
              () ->
                  lookup
                      .answer(catalog, request.question())
                      .map(it -> request.encode(general, it, builder));
          if (topic.service().isEmpty()) {
            return new Found<>(build.get(), true);
          }
          var key = SharedAnswers.Key.of(general, builder, CatalogReader.class);
          var service =
              new SharedAnswers.Request(key, topic.service().get(), caller, lastChange, zone);
          Found<EncodedAnswer> found =
              shared.find(service, catalog, () -> build.get().orElseThrow());
          return new Found<>(Optional.of(found.answer()), found.isCurrent());
        });
  }

  /// Answers another agent. Agents with the same token and settings share the result for a service.
  CompletableFuture<LookupResult> answer(RemoteLookup asked, Caller caller, String token) {
    Zone zone = asked.zone(server.config().datacenter());
    Question question = asked.question();
    Topic topic = Topic.of(zone, question);
    QueryExecutor prepared = queries.of(caller.id(), asked.node(), token);
    BiFunction<CatalogReader, QueryExecutor, LookupResult> build =
        (catalog, executed) -> {
          Map<Record, List<Health>> local = new HashMap<>();
          var lookup = new Lookup(zone, executed, 0).reporting(asked.node(), local);
          Optional<QueryResult> query =
              topic.query().flatMap(name -> executed.run(catalog, name, question.asker()));
          return lookup
              .answer(catalog, question)
              .map(answer -> LookupResult.of(answer, question.name(), local, query))
              .orElse(LookupResult.NO_ANSWER);
        };
    if (topic.service().isEmpty()) {
      return read(caller, topic, question, prepared, build);
    }
    return read(caller, new CatalogLookup.LastChange())
        .thenApply(change ->
            new SharedAnswers.Request(
                List.of(asked, caller.accessor()), topic.service().get(), caller, change, zone))
        .thenCompose(service ->
            read(
                caller,
                topic,
                question,
                prepared,
                (catalog, executed) ->
                    shared.find(service, catalog, () -> build.apply(catalog, executed)).answer()));
  }

  /// Executes the prepared query first, because its failover may wait for other datacenters.
  private <T> CompletableFuture<T> read(
      Caller caller,
      Topic topic,
      Question question,
      QueryExecutor prepared,
      BiFunction<CatalogReader, QueryExecutor, T> lookup) {
    return topic
        .query()
        .map(name -> prepared.ready(name, question.asker()))
        .orElseGet(() -> CompletableFuture.completedFuture(prepared))
        .thenCompose(executed ->
            read(caller, new CatalogLookup<>(catalog -> lookup.apply(catalog, executed))))
        .thenApply(Indexed::value);
  }

  private <T> CompletableFuture<Indexed<T>> read(Caller caller, Read<T> read) {
    return server.gateway().read(Envelope.of(caller, Runnable::run), read, QueryOptions.STALE);
  }
}
