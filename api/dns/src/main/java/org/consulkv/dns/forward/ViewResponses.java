package org.consulkv.dns.forward;

import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.cache.NoViewException;
import org.consulkv.node.cache.ViewAnswer;
import org.consulkv.node.cache.Views;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// Answers questions about the services of this datacenter from the views of a client agent. A
/// response is encoded once for each version of a view, for all event loops.
///
/// Threading: thread-safe. Futures complete on any thread; two threads may build the same response.
public final class ViewResponses {
  /// The response for more instances is not built on an event loop.
  private static final int LARGE_ROWS = 256;

  private static final int ENTRY_BYTES = 1024;

  /// The memory of the records of a response, in multiples of their encoded size.
  private static final long OBJECTS_FACTOR = 4;

  private final Views views;
  private final Supplier<String> token;
  private final LongSupplier serial;
  private final Executor workers;
  private final BoundedCache<Key, Entry> entries =
      new BoundedCache<>(HeapShare.DNS_AGENT_CACHE::bytes);

  /// The result for the [general][DnsQuery#general] form of a query.
  ///
  /// @param incomplete the answer, if it points to names that recursors must resolve
  /// @param builder encodes that answer when it is complete
  public record Found(DnsResponse response, Optional<Answer> incomplete, ResponseBuilder builder) {}

  private record Key(Name name, int type, int dclass, int ednsBytes, boolean tcp) {}

  /// @param view weak, because an entry can outlast its view by far
  private record Entry(
      WeakReference<View<Health>> view,
      ResponseBuilder builder,
      CompletableFuture<Optional<Found>> found) {}

  /// @param token returns the secret of the agent's token for DNS
  /// @param serial returns the current serial number of the zone
  /// @param workers build large responses
  public ViewResponses(Views views, Supplier<String> token, LongSupplier serial, Executor workers) {
    this.views = views;
    this.token = token;
    this.serial = serial;
    this.workers = workers;
  }

  /// Answers a query about a service; at once if the agent follows it and has built the response.
  ///
  /// @return empty if the question must be forwarded
  public CompletableFuture<Optional<Found>> find(Zone zone, String service, DnsQuery query) {
    return views
        .get(new ServiceSubject(service), "", token.get(), StalenessPolicy.demand(zone.config()))
        .thenCompose(view -> find(zone, view, query))
        .exceptionally(ViewResponses::forwardIfExpected);
  }

  /// A server reports a problem with the token in its own way.
  private static Optional<Found> forwardIfExpected(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (!(cause instanceof NoViewException || cause instanceof ApiException)) {
      AsyncErrors.report(cause);
    }
    return Optional.empty();
  }

  private CompletableFuture<Optional<Found>> find(
      Zone zone, ViewAnswer<View<Health>> current, DnsQuery query) {
    View<Health> view = current.value();
    Record asked = Objects.requireNonNull(query.question());
    DnsConfig dns = zone.config();
    var builder =
        new ResponseBuilder(
            dns, !dns.recursors().isEmpty(), current.source() == ViewAnswer.Source.LAST_KNOWN);
    var key =
        new Key(
            asked.getName(), asked.getType(), asked.getDClass(), query.ednsBytes(), query.tcp());
    Entry known = entries.get(key);
    if (known != null
        && known.view().refersTo(view)
        && Objects.equals(known.builder().config(), dns)
        && known.builder().lastKnown() == builder.lastKnown()) {
      return known.found();
    }
    Executor executor = view.rows().size() > LARGE_ROWS ? workers : Runnable::run;
    var entry =
        new Entry(
            new WeakReference<>(view),
            builder,
            CompletableFuture.supplyAsync(
                () -> build(zone, view, query.general(), builder), executor));
    entries.put(key, entry, ENTRY_BYTES);
    AsyncErrors.whenDone(
        entry.found(),
        (found, failure) -> {
          if (failure != null) {
            entries.remove(key);
          } else if (found.isPresent() && entry.equals(entries.peek(key))) {
            int copies = found.get().incomplete().isPresent() ? 2 : 1;
            entries.put(
                key, entry, ENTRY_BYTES + copies * OBJECTS_FACTOR * found.get().response().bytes());
          }
        });
    return entry.found();
  }

  private Optional<Found> build(
      Zone zone, View<Health> view, DnsQuery general, ResponseBuilder builder) {
    Record asked = Objects.requireNonNull(general.question());
    var question = new Question(asked.getName(), asked.getType(), InetAddress.getLoopbackAddress());
    var instances = InstanceSet.of(view);
    return new Lookup(zone, QueryExecutor.NONE, serial.getAsLong())
        .answer(instances, view.position().permissions() != 0, question)
        .map(answer ->
            new Found(
                builder.answer(general, asked, answer),
                Optional.of(answer)
                    .filter(_ -> builder.recursion() && !answer.externalTargets(zone).isEmpty()),
                builder));
  }
}
