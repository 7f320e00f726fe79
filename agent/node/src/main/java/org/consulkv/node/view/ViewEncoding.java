package org.consulkv.node.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.view.ViewCalls.SubjectName;
import org.consulkv.node.view.ViewCalls.ViewChanges;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.codec.MessageCodec;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCodec;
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

  @SuppressWarnings("unchecked") // each subject has one type of rows
  private static <E> MessageCodec<E> codec(Subject<E> subject) {
    return (MessageCodec<E>)
        (subject instanceof ServiceSubject ? ViewCalls.INSTANCE : KvCodec.KV_ENTRY);
  }

  /// Encodes the changes since a position, or all rows if they are not known. Subscribers with the
  /// same position share the result.
  ///
  /// @return empty if that is longer than [#MAX_BYTES]
  static <E> Bytes sharedChanges(View<E> view, Position base) {
    return view.changesSince(base)
        .map(changes -> view.shared(base, Bytes.class, () -> encode(view, changes, false)))
        .orElseGet(() -> view.shared(Position.NONE, Bytes.class, () -> allRows(view)));
  }

  /// @return empty if they are longer than [#MAX_BYTES]
  static <E> Bytes allRows(View<E> view) {
    return encode(view, new Changes<>(view.rows(), List.of()), true);
  }

  private static <E> Bytes encode(View<E> view, Changes<E> changes, boolean complete) {
    MessageCodec<E> codec = codec(view.subject());
    List<Bytes> rows = new ArrayList<>(changes.changed().size());
    long length = 0;
    for (E row : changes.changed()) {
      rows.add(codec.toBytes(row));
      length += rows.getLast().length();
      if (length > MAX_BYTES) {
        return Bytes.EMPTY;
      }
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
        rows.add(codec(subject).decode(row.shared()));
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
}
