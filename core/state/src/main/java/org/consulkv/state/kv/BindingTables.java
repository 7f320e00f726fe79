package org.consulkv.state.kv;

import java.util.Optional;
import org.consulkv.state.Index;
import org.consulkv.state.Table;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.StatusHistory;

/// The checks of keys. They are not part of the entries, so that other keys need no memory for
/// them, and a change of health fires no watch of the key.
public final class BindingTables {
  private BindingTables() {}

  /// @param ownId identifies this registration of the key's own check without revealing the key;
  ///   empty if it has none, or the check is suspended
  /// @param timeMillis when the binding was written, since 1970; 0 if unknown
  public record BoundKey(Key key, Binding binding, String ownId, long timeMillis, long index) {
    /// Whether the key has its own check, but no agent may run it until the key is bound again.
    public boolean isSuspended() {
      return binding.own() != null && ownId.isEmpty();
    }

    /// Whether the key's own check waits for heartbeats.
    public boolean hasTtlCheck() {
      Binding.OwnCheck own = binding.own();
      return own != null && own.isTtl() && !ownId.isEmpty();
    }

    private Optional<NodeScopedId> ownCheck() {
      return Optional.ofNullable(binding.own())
          .filter(_ -> !isSuspended())
          .map(own -> new NodeScopedId(own.node(), ownId));
    }
  }

  /// The status of a key's own check. New output alone does not change this row.
  ///
  /// @param reported false until the check has a result
  public record OwnStatus(Key key, StatusHistory history, boolean reported, long index) {}

  /// The last output of a key's own check.
  ///
  /// @param presence the id of its latest presence request; empty if there is none
  public record OwnOutput(Key key, String output, String presence, long index) {}

  public static final Index<BoundKey, Key> ID = Index.unique("id", BoundKey::key, Key::encoded);

  /// The keys with a check of their own, by its node and [BoundKey#ownId].
  public static final Index<BoundKey, NodeScopedId> OWN_CHECK =
      Index.sparseUnique("own-check", BoundKey::ownCheck, at -> Index.nameKey(at.node(), at.id()));

  /// The keys with a TTL check.
  public static final Index<BoundKey, Key> TTL_CHECK =
      Index.sparseUnique(
          "ttl-check", row -> Optional.of(row.key()).filter(_ -> row.hasTtlCheck()), Key::encoded);

  /// The keys with `deleteAfter`.
  public static final Index<BoundKey, Key> DELETE_AFTER =
      Index.sparseUnique(
          "delete-after",
          row -> Optional.of(row.key()).filter(_ -> !row.binding().deleteAfter().isZero()),
          Key::encoded);

  public static final Table<BoundKey> BINDINGS =
      Table.of(29, KvCodec.BOUND_KEY, BoundKey::index, ID, OWN_CHECK, TTL_CHECK, DELETE_AFTER)
          .withOrderedChanges();

  public static final Index<OwnStatus, Key> STATUS_ID =
      Index.unique("id", OwnStatus::key, Key::encoded);

  public static final Table<OwnStatus> STATUSES =
      Table.of(30, KvCodec.OWN_STATUS, OwnStatus::index, STATUS_ID);

  public static final Index<OwnOutput, Key> OUTPUT_ID =
      Index.unique("id", OwnOutput::key, Key::encoded);

  public static final Table<OwnOutput> OUTPUTS =
      Table.of(31, KvCodec.OWN_OUTPUT, OwnOutput::index, OUTPUT_ID);
}
