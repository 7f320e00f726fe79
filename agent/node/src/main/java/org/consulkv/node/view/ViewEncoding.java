package org.consulkv.node.view;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.view.ViewCalls.Instance;
import org.consulkv.node.view.ViewCalls.InstanceCheck;
import org.consulkv.node.view.ViewCalls.SubjectName;
import org.consulkv.node.view.ViewCalls.ViewChanges;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCodec;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// Converts subjects and views to the messages of `view_calls.proto`, and back.
final class ViewEncoding {
  private static final int SERVICE = 1;
  private static final int KEY = 2;
  private static final int PREFIX = 3;

  /// Longer messages would delay the other calls on their connection for too long.
  static final int MAX_BYTES = 16 << 20;

  private ViewEncoding() {}

  static SubjectName name(Subject<?> subject) {
    return switch (subject) {
      case ServiceSubject(String name) -> new SubjectName(SERVICE, Bytes.utf8(name));
      case KeySubject(Key key, boolean isPrefix) ->
          new SubjectName(isPrefix ? PREFIX : KEY, key.encoded());
      default -> throw new IllegalArgumentException("subject has no encoding: " + subject);
    };
  }

  /// @throws RpcException if the kind is that of a later release
  static Subject<?> subject(SubjectName name) {
    return switch (name.kind()) {
      case SERVICE -> new ServiceSubject(name.name().toUtf8());
      case KEY, PREFIX -> new KeySubject(new Key(name.name()), name.kind() == PREFIX);
      default -> throw new RpcException(Reason.REFUSED, "unknown kind of view: " + name.kind());
    };
  }

  /// Encodes the changes since a position, or all rows if they are not known. Subscribers with the
  /// same position share the result.
  ///
  /// @param maxBytes ends the encoding early; a shared result may be longer
  /// @return empty if the rows are longer than that, or than [#MAX_BYTES]
  /// @throws RpcException if the current call has no room for them
  static <E> Bytes sharedChanges(View<E> view, Position base, long maxBytes) {
    Optional<Changes<E>> known = view.changesSince(base);
    Position from = known.isPresent() ? base : Position.NONE;
    return view.shared(from, SharedEncoding.class, SharedEncoding::new)
        .get(() -> encode(view, known.orElseGet(() -> whole(view)), from, maxBytes));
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

  /// @return empty if they are longer than [#MAX_BYTES]
  static <E> Bytes allRows(View<E> view) {
    return encode(view, whole(view), Position.NONE, MAX_BYTES);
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
                  !complete && view.existedAt(base, row) ? base.index() : -1)
              : KvCodec.KV_ENTRY.toBytes((KvEntry) row));
      length += rows.getLast().length();
      if (length > Math.min(maxBytes, MAX_BYTES)) {
        return Bytes.EMPTY;
      }
      allowance.reserveOutput(2L * rows.getLast().length()); // the row, and its copy in the message
    }
    return ViewCalls.VIEW_CHANGES.toBytes(
        new ViewChanges(view.head(), complete, rows, changes.removed()));
  }

  /// Returns the view that a `ViewChanges` describes.
  ///
  /// @param base the view whose position the query had
  /// @throws RpcException if the message is malformed
  static <E> View<E> decode(Subject<E> subject, @Nullable View<E> base, Bytes encoded) {
    try {
      ViewChanges changes = ViewCalls.VIEW_CHANGES.decode(encoded.shared());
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
    return ViewCalls.INSTANCE.toBytes(
        new Instance(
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
            ? instance(ViewCalls.INSTANCE.decode(row.shared()), (View<Health>) base)
            : KvCodec.KV_ENTRY.decode(row.shared()));
  }

  private static Health instance(Instance sent, @Nullable View<Health> base) throws IOException {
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
