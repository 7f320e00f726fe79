package org.consulkv.mesh.configentry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;

/// The hash of each configuration entry that a datacenter stores.
public record ConfigDigest(List<Entry> entries) {
  /// A command exceeds this by at most one entry.
  private static final int BATCH_BYTES = 512 * 1024;

  private static final int HASH_BYTES = 32;

  /// A hash must have its full length, so that a request cannot have many more entries than bytes.
  public record Entry(String kind, String name, Bytes hash) {
    public Entry {
      if (hash.length() != HASH_BYTES) {
        throw new IllegalArgumentException("a hash has " + hash.length() + " bytes");
      }
    }
  }

  static ConfigDigest of(Snapshot state) {
    return new ConfigDigest(
        ConfigQueries.all(state, WatchSet.NONE).value().stream()
            .map(entry -> new Entry(entry.kind(), entry.name(), hash(entry.data().encoded())))
            .toList());
  }

  /// The next batch of changes that make the replica equal to this state. Deletions come last, so
  /// that an intention is not removed before the one that replaces it has arrived.
  Replicate changesTo(Snapshot state) {
    Map<ConfigEntry.Key, Bytes> hashes = new LinkedHashMap<>();
    entries.forEach(each -> hashes.put(new ConfigEntry.Key(each.kind(), each.name()), each.hash()));
    List<ConfigEntry> written = new ArrayList<>();
    long bytes = 0;
    for (ConfigEntry entry : ConfigQueries.all(state, WatchSet.NONE).value()) {
      if (bytes >= BATCH_BYTES) {
        break;
      }
      byte[] encoded = entry.data().encoded();
      if (!hash(encoded).equals(hashes.getOrDefault(entry.key(), Bytes.EMPTY))) {
        written.add(entry);
        bytes += encoded.length + size(entry.key());
      }
    }
    List<ConfigCommand.Delete> deleted = new ArrayList<>();
    for (ConfigEntry.Key key : hashes.keySet()) {
      if (bytes < BATCH_BYTES
          && ConfigQueries.get(state, WatchSet.NONE, key.kind(), key.name()).value().isEmpty()) {
        deleted.add(new ConfigCommand.Delete(key.kind(), key.name()));
        bytes += size(key);
      }
    }
    return new Replicate(written, deleted);
  }

  /// Whether no changes were left out of a result of [#changesTo].
  static boolean isLastBatch(Replicate batch) {
    long written =
        batch.written().stream().mapToLong(it -> it.data().encoded().length + size(it.key())).sum();
    long deleted =
        batch.deleted().stream()
            .mapToLong(it -> size(new ConfigEntry.Key(it.kind(), it.name())))
            .sum();
    return written + deleted < BATCH_BYTES;
  }

  private static int size(ConfigEntry.Key key) {
    return Bytes.utf8(key.kind() + key.name()).length();
  }

  private static Bytes hash(byte[] encoded) {
    return Bytes.owning(Sha256.of(encoded));
  }
}
