package org.consulkv.app;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoDuration;
import org.consulkv.cli.snapshot.StateReader.SavedKey;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExpiryTables.Deadline;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// Collects the keys with a prefix from the rows of a snapshot, with their TTLs and checks. It
/// omits those that end with their session, because an import would make them permanent.
///
/// Threading: confined to one thread.
final class SavedKeys {
  private final Bytes prefix;
  private final Map<Key, KvEntry> entries = new TreeMap<>();
  private final Map<Key, String> ttls = new HashMap<>();
  private final Map<Key, Binding> bindings = new HashMap<>();
  private final Set<SessionId> deletingSessions = new HashSet<>();

  SavedKeys(String prefix) {
    this.prefix = Bytes.utf8(prefix);
  }

  /// @param row of any table
  void add(@Nullable Object row) {
    switch (row) {
      case KvEntry entry when isWanted(entry.key()) -> entries.put(entry.key(), entry);
      case Deadline deadline when isWanted(deadline.key()) ->
          ttls.put(deadline.key(), GoDuration.format(Duration.ofNanos(deadline.ttlNanos())));
      case BoundKey bound when isWanted(bound.key()) -> bindings.put(bound.key(), bound.binding());
      case Session session when session.behavior() == Session.Behavior.DELETE ->
          deletingSessions.add(session.id());
      case null, default -> {}
    }
  }

  private boolean isWanted(Key key) {
    return key.encoded().startsWith(prefix);
  }

  List<SavedKey> toList() {
    return entries.values().stream()
        .filter(entry -> entry.session().filter(deletingSessions::contains).isEmpty())
        .map(this::saved)
        .toList();
  }

  private SavedKey saved(KvEntry entry) {
    Binding binding = bindings.get(entry.key());
    return new SavedKey(
        entry.key().encoded().toUtf8(),
        entry.value(),
        entry.flags(),
        ttls.getOrDefault(entry.key(), ""),
        binding == null ? null : health(binding));
  }

  private static JsonObject health(Binding binding) {
    List<JsonObject> checks = new ArrayList<>();
    for (Binding.CheckRef named : binding.checks()) {
      checks.add(
          new JsonObject()
              .put("Role", "named")
              .put("Node", named.node())
              .put("CheckID", named.id()));
    }
    Binding.OwnCheck own = binding.own();
    if (own != null) {
      checks.add(
          new JsonObject()
              .put("Role", "own")
              .put("Node", own.node())
              .put("ProbeFrom", own.isOfServers() ? "servers" : "")
              .put("Definition", JsonReader.read(own.definition().shared())));
    }
    Duration deleteAfter = binding.deleteAfter();
    return new JsonObject()
        .put("Checks", checks)
        .put("DeleteAfter", deleteAfter.isZero() ? "" : GoDuration.format(deleteAfter));
  }
}
