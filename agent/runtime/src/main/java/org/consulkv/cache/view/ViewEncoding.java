package org.consulkv.cache.view;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.cache.view.ViewCalls.InstanceChange;
import org.consulkv.cache.view.ViewCalls.InstanceCheck;
import org.consulkv.cache.view.ViewCalls.RowChanges;
import org.consulkv.cache.view.ViewCalls.SavedView;
import org.consulkv.cache.view.ViewCalls.ViewQuery;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.Reply;
import org.consulkv.routing.router.OperationsCodec.OperationReply;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewChanges;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.HeapSize;
import org.consulkv.state.RowHasher;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.codec.MessageCodec;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCodec;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// Converts subjects to operations, and views to replies and to parts of the saved file. Only this
/// class knows how the two kinds of subjects travel.
final class ViewEncoding {
  private static final int SERVICE = 1;
  private static final int KEY = 2;
  private static final int PREFIX = 3;

  /// Added to [#KEY] or [#PREFIX].
  private static final int PASSING = 2;

  /// Longer messages would delay the other calls on their connection for too long.
  static final int MAX_BYTES = 16 << 20;

  private static final MessageCodec<Map<String, SortedSet<String>>> TAGS =
      ViewCalls.SERVICE_TAGS.converted(
          Map.class, tags -> mapValues(tags, List::copyOf), tags -> mapValues(tags, TreeSet::new));

  /// The cacheable operations, apart from prepared queries and those of DNS and extensions.
  static final List<RemoteOperation<?, ?>> OPERATIONS =
      List.of(
          RemoteOperation.<ViewChanges.Result, ViewChanges<?>>read(
                  new CallMethod<>(
                      ViewCalls.CHANGES.name(),
                      ViewCalls.VIEW_QUERY.converted(
                          ViewChanges.class, ViewEncoding::toQuery, ViewEncoding::toRead),
                      ViewCalls.ENCODED_CHANGES.converted(
                          ViewChanges.Result.class,
                          ViewEncoding::toBytes,
                          ViewChanges.Result.Encoded::new)))
              .shortIf(ViewEncoding::isShort),
          RemoteOperation.read(ViewCalls.INSTANCES),
          RemoteOperation.read(
              new CallMethod<>(ViewCalls.SERVICES.name(), ViewCalls.ALL_SERVICES, TAGS)),
          RemoteOperation.read(
              new CallMethod<>(
                  ViewCalls.SELECTED_SERVICES.name(), ViewCalls.SERVICE_SELECTION, TAGS)),
          RemoteOperation.read(ViewCalls.NODE_NAMES),
          RemoteOperation.action(ViewCalls.DATACENTERS));

  /// A network thread may encode or update a view with so many rows.
  static final int SHORT_ROWS = 16;

  private ViewEncoding() {}

  /// The subscriber decides about an encoded result, because it depends on the view that it
  /// changes.
  private static boolean isShort(ViewChanges.Result result) {
    return !(result instanceof ViewChanges.Result.Found<?>(View<?> view, _))
        || (view.rows().size() <= SHORT_ROWS
            // The overhead includes the ids of removed rows.
            && view.overheadBytes() + HeapSize.of(view.rows()) <= MemoryBudget.SMALL_BYTES);
  }

  private static <A, B> Map<String, B> mapValues(Map<String, A> map, Function<A, B> convert) {
    Map<String, B> converted = new TreeMap<>();
    map.forEach((key, value) -> converted.put(key, convert.apply(value)));
    return converted;
  }

  /// Returns the operation that updates a view.
  ///
  /// @param base null if the agent has none
  static <E> Operation request(Subject<E> subject, @Nullable View<E> base, long maxBytes) {
    if (!(subject instanceof RowSubject<E> rows)) {
      return (Operation) subject;
    }
    return base == null
        ? new ViewChanges<>(rows, Position.NONE, 0, maxBytes)
        : new ViewChanges<>(rows, base.position(), base.head().digest(), maxBytes);
  }

  /// Returns the view that a reply to the [#request] describes; the base if nothing has changed.
  ///
  /// @throws RpcException if the reply is malformed
  @SuppressWarnings("unchecked") // the reply has the result of the subject's operation
  static <E> View<E> view(Subject<E> subject, @Nullable View<E> base, Reply<?> reply) {
    if (reply.value() instanceof ViewChanges.Result.Encoded(Bytes changes)) {
      return base != null && changes.isEmpty() ? base : decode(subject, base, changes);
    }
    Provenance from = reply.provenance();
    var position =
        new Position(
            RowHasher.mix(from.cluster(), from.restoreIndex()), from.permissions(), reply.index());
    View<E> view =
        ((ResultSubject<Object, E>) subject)
            .toView(
                new View.Head(position, from.restoreIndex(), reply.filtered(), false),
                reply.value());
    return base != null && view.head().equals(base.head()) && view.rows().equals(base.rows())
        ? base
        : view;
  }

  /// Returns empty if the view is too long.
  static Optional<SavedView> saved(
      Cluster cluster, Views.Key key, String accessor, Reply<View<?>> view) {
    Operation request = request(key.subject(), null, 0);
    CallMethod<Operation, Object> method = cluster.<Object>declarationOf(request).method();
    return result(view.value())
        .map(method.response()::toBytes)
        .map(result ->
            new SavedView(
                method.name(),
                method.encodeRequest(request),
                key.datacenter(),
                key.tokenHash(),
                new OperationReply(
                    result,
                    view.index(),
                    view.filtered(),
                    view.provenance(),
                    Optional.empty(),
                    "",
                    0),
                accessor));
  }

  private static <E> Optional<Object> result(View<E> view) {
    return switch (view.subject()) {
      case ResultSubject<?, E> whole -> Optional.of(whole.toResult(view));
      case RowSubject<E> _ ->
          Optional.of(encode(view, whole(view), Position.NONE, MAX_BYTES))
              .filter(rows -> !rows.isEmpty())
              .map(ViewChanges.Result.Encoded::new);
    };
  }

  /// The reverse of [#saved]; empty if the operation is not declared.
  ///
  /// @throws RpcException if it is malformed
  static Optional<Reply<View<?>>> restored(Cluster cluster, SavedView saved) {
    return cluster
        .declarationOf(saved.method())
        .map(declared -> {
          Subject<?> subject =
              switch (declared.method().decodeRequest(saved.operation())) {
                case ViewChanges<?> rows -> rows.subject();
                case Subject<?> whole -> whole;
                default -> throw new RpcException(Reason.REFUSED, "no view: " + saved.method());
              };
          OperationReply sent = saved.reply();
          Object result = declared.method().decodeResponse(sent.result());
          var reply = new Reply<>(result, sent.index(), sent.filtered(), sent.provenance(), 0);
          return new Reply<>(
              view(subject, null, reply), sent.index(), sent.filtered(), sent.provenance(), 0);
        });
  }

  private static ViewQuery toQuery(ViewChanges<?> read) {
    return switch (read.subject()) {
      case ServiceSubject(String name) -> toQuery(SERVICE, Bytes.utf8(name), read);
      case KeySubject(Key key, boolean isPrefix, boolean onlyPassing) ->
          toQuery((isPrefix ? PREFIX : KEY) + (onlyPassing ? PASSING : 0), key.encoded(), read);
      default -> throw new IllegalArgumentException("subject has no encoding: " + read.subject());
    };
  }

  private static ViewQuery toQuery(int kind, Bytes name, ViewChanges<?> read) {
    return new ViewQuery(kind, name, read.base(), read.digest(), read.maxBytes());
  }

  private static ViewChanges<?> toRead(ViewQuery query) {
    RowSubject<?> subject =
        switch (query.kind()) {
          case SERVICE -> new ServiceSubject(query.name().toUtf8());
          case KEY, PREFIX -> new KeySubject(new Key(query.name()), query.kind() == PREFIX);
          case KEY + PASSING, PREFIX + PASSING ->
              new KeySubject(new Key(query.name()), query.kind() == PREFIX + PASSING, true);
          default -> throw new IllegalArgumentException("unknown kind of view: " + query.kind());
        };
    return new ViewChanges<>(subject, query.position(), query.digest(), query.maxBytes());
  }

  private static Bytes toBytes(ViewChanges.Result result) {
    return switch (result) {
      case ViewChanges.Result.Encoded(Bytes changes) -> changes;
      case ViewChanges.Result.Found<?>(View<?> view, ViewChanges<?> read) ->
          sharedChanges(view, read);
    };
  }

  /// Encodes the changes since a position, or all rows if they are not known. Subscribers with the
  /// same position share the result.
  ///
  /// @throws ApiException if the rows are longer than the read permits, or than [#MAX_BYTES]
  /// @throws RpcException if the current call has no room for them
  private static <E> Bytes sharedChanges(View<E> view, ViewChanges<?> read) {
    Optional<Changes<E>> known = view.changesSince(read.base(), read.digest());
    Position from = known.isPresent() ? read.base() : Position.NONE;
    Bytes changes =
        view.shared(from, SharedEncoding.class, SharedEncoding::new)
            .get(() -> encode(view, known.orElseGet(() -> whole(view)), from, read.maxBytes()));
    if (changes.isEmpty() || changes.length() > read.maxBytes()) {
      throw new ApiException(ErrorKind.TOO_LARGE, "the view is too large");
    }
    return changes;
  }

  /// Refers to an encoding weakly, because nothing counts it once the responses are built.
  ///
  /// Threading: thread-safe; guarded by its own lock.
  private static final class SharedEncoding {
    private WeakReference<@Nullable Bytes> last = new WeakReference<>(null);

    synchronized Bytes get(Supplier<Bytes> encoder) {
      Bytes encoded = last.get();
      if (encoded == null || encoded.isEmpty()) {
        encoded = encoder.get();
        last = new WeakReference<>(encoded);
      }
      return encoded;
    }
  }

  private static <E> Changes<E> whole(View<E> view) {
    return new Changes<>(view.rows(), List.of());
  }

  private static <E> Bytes encode(View<E> view, Changes<E> changes, Position base, long maxBytes) {
    CallAllowance allowance = CallAllowance.current();
    boolean complete = base.equals(Position.NONE);
    List<Bytes> rows = new ArrayList<>(changes.changed().size());
    long length = 0;
    for (E row : changes.changed()) {
      rows.add(
          row instanceof Health instance
              ? encode(
                  instance,
                  view.subject().id(row),
                  !complete && view.revisionAt(base, view.subject().id(row)).isPresent()
                      ? base.index()
                      : -1)
              : KvCodec.KV_ENTRY.toBytes((KvEntry) row));
      length += rows.getLast().length();
      if (length > Math.min(maxBytes, MAX_BYTES)) {
        return Bytes.EMPTY;
      }
      allowance.reserveOutput(2L * rows.getLast().length()); // the row, and its copy in the message
    }
    return ViewCalls.ROW_CHANGES.toBytes(
        new RowChanges(view.head(), complete, rows, changes.removed()));
  }

  /// Returns the view that a `RowChanges` describes.
  ///
  /// @param base the view whose position the query had
  /// @throws RpcException if the message is malformed
  private static <E> View<E> decode(Subject<E> subject, @Nullable View<E> base, Bytes encoded) {
    try {
      RowChanges changes = ViewCalls.ROW_CHANGES.decode(encoded.shared());
      List<E> rows = new ArrayList<>(changes.changed().size());
      for (Bytes row : changes.changed()) {
        rows.add(decodeRow(subject, base, row));
      }
      if (base != null) {
        return changes.complete()
            ? base.replacedBy(changes.head(), rows)
            : base.changedBy(changes.head(), new Changes<>(rows, changes.removed()));
      }
      if (!changes.complete()) {
        throw new IOException("changes without a view");
      }
      return View.of(subject, changes.head(), rows);
    } catch (IOException e) {
      throw new RpcException(Reason.REFUSED, "malformed view: " + e.getMessage(), e);
    }
  }

  /// @param knownIndex the subscriber has the parts that have not changed after it
  private static Bytes encode(Health instance, Bytes id, long knownIndex) {
    Optional<Service> service =
        Optional.of(instance.service()).filter(it -> it.modifyIndex() > knownIndex);
    return ViewCalls.INSTANCE_CHANGE.toBytes(
        new InstanceChange(
            service.isPresent() ? Bytes.EMPTY : id,
            Optional.of(instance.node()).filter(it -> it.modifyIndex() > knownIndex),
            service,
            instance.checks().stream()
                .map(check ->
                    check.modifyIndex() > knownIndex
                        ? new InstanceCheck("", Optional.of(check))
                        : new InstanceCheck(check.id(), Optional.empty()))
                .toList()));
  }

  @SuppressWarnings("unchecked") // each subject has one type of rows
  private static <E> E decodeRow(Subject<E> subject, @Nullable View<E> base, Bytes row)
      throws IOException {
    return (E)
        (subject instanceof ServiceSubject
            ? instance(ViewCalls.INSTANCE_CHANGE.decode(row.shared()), (View<Health>) base)
            : KvCodec.KV_ENTRY.decode(row.shared()));
  }

  private static Health instance(InstanceChange sent, @Nullable View<Health> base)
      throws IOException {
    Bytes id = sent.service().map(ServiceSubject::idOf).orElse(sent.id());
    Optional<Health> known = base == null ? Optional.empty() : base.row(id);
    Map<String, Check> knownChecks = new HashMap<>();
    known.ifPresent(it -> it.checks().forEach(check -> knownChecks.put(check.id(), check)));
    List<Check> checks = new ArrayList<>(sent.checks().size());
    for (InstanceCheck check : sent.checks()) {
      checks.add(part(check.check(), Optional.ofNullable(knownChecks.get(check.id()))));
    }
    return new Health(
        part(sent.node(), known.map(Health::node)),
        part(sent.service(), known.map(Health::service)),
        List.copyOf(checks));
  }

  private static <T> T part(Optional<T> sent, Optional<T> known) throws IOException {
    return sent.or(() -> known).orElseThrow(() -> new IOException("an instance lacks a part"));
  }
}
