package org.consulkv.server.keyvalue.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.consulkv.base.digest.Sha256;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvEntry;

/// The sets of passing keys that a server has sent to streams, so that it can send the difference
/// to the next one. They have no values. Those that were not used for the longest time are dropped.
///
/// Threading: thread-safe.
public final class PassingSets {
  /// The memory of a set without its keys.
  private static final int SET_BYTES = 512;

  /// The memory of a key without its name. Names count because they outlive deleted entries.
  private static final int KEY_BYTES = 64;

  private final BoundedCache<Id, Versions> sets;

  /// A digest comes from the client. With the prefix and the scope, it cannot select keys that the
  /// client may not read.
  private record Id(Key prefix, String scope, String digest) {}

  public PassingSets(LongSupplier limitBytes) {
    sets = new BoundedCache<>(limitBytes);
  }

  /// Keeps a set, if it fits, and returns its digest, which is the same on all servers.
  String add(ChangeView view, List<KvEntry> entries, boolean belowThreshold) {
    Id id = new Id(view.prefix(), view.scope(), digest(view, entries, belowThreshold));
    if (sets.get(id) == null) {
      var set = new Versions(view.prefix(), entries, belowThreshold);
      if (sets.fits(set.bytes)) {
        sets.put(id, set, set.bytes);
      }
    }
    return id.digest();
  }

  Optional<Versions> find(ChangeView view, String digest) {
    return Optional.ofNullable(sets.get(new Id(view.prefix(), view.scope(), digest)));
  }

  private static String digest(ChangeView view, List<KvEntry> entries, boolean belowThreshold) {
    MessageDigest hash = Sha256.newDigest();
    hash.update(view.scope().getBytes(UTF_8));
    ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
    for (KvEntry entry : entries) {
      byte[] key = entry.key().encoded().shared();
      hash.update(numbers.clear().putLong(entry.modifyIndex()).putInt(key.length).flip());
      hash.update(key);
    }
    if (belowThreshold) {
      hash.update((byte) 1);
    }
    return HexFormat.of().formatHex(hash.digest(), 0, Long.BYTES);
  }

  /// Keys in order, each with its ModifyIndex.
  static final class Versions {
    final boolean belowThreshold;
    private final List<Key> keys;
    private final long[] indexes;
    private final long bytes;

    private Versions(Key prefix, List<KvEntry> entries, boolean belowThreshold) {
      this.belowThreshold = belowThreshold;
      keys = entries.stream().map(KvEntry::key).toList();
      indexes = entries.stream().mapToLong(KvEntry::modifyIndex).toArray();
      long names = keys.stream().mapToLong(key -> KEY_BYTES + key.encoded().length()).sum();
      bytes = SET_BYTES + prefix.encoded().length() + names;
    }

    /// The changes from this set to these entries, as one group.
    List<KvChange> changesTo(List<KvEntry> entries, long index) {
      List<KvChange> changes = new ArrayList<>();
      int old = 0;
      for (KvEntry entry : entries) {
        Key key = entry.key();
        for (; old < keys.size() && keys.get(old).compareTo(key) < 0; old++) {
          changes.add(deletion(old, index, changes.size()));
        }
        long previous = old < keys.size() && keys.get(old).equals(key) ? indexes[old++] : 0;
        if (previous != entry.modifyIndex()) {
          changes.add(new KvChange(index, changes.size(), false, key, entry, previous));
        }
      }
      for (; old < keys.size(); old++) {
        changes.add(deletion(old, index, changes.size()));
      }
      if (!changes.isEmpty()) {
        KvChange last = changes.removeLast();
        changes.add(
            new KvChange(
                index, last.position(), true, last.key(), last.entry(), last.previousIndex()));
      }
      return changes;
    }

    private KvChange deletion(int old, long index, int position) {
      return new KvChange(index, position, false, keys.get(old), null, indexes[old]);
    }
  }
}
