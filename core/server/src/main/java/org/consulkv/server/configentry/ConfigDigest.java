package org.consulkv.server.configentry;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.ports.Bytes;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.Snapshot;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;

/// The hash of each configuration entry that a datacenter stores.
record ConfigDigest(Map<ConfigEntry.Key, Bytes> hashes) {
  /// A command exceeds this by at most one entry.
  private static final int BATCH_BYTES = 512 * 1024;

  private static final int HASH_BYTES = 32;

  static ConfigDigest of(Snapshot state) {
    Map<ConfigEntry.Key, Bytes> hashes = new LinkedHashMap<>();
    for (ConfigEntry entry : ConfigQueries.all(state, WatchSet.NONE).value()) {
      hashes.put(entry.key(), hash(entry.data().encoded()));
    }
    return new ConfigDigest(hashes);
  }

  /// The next batch of changes that make the replica equal to this state. Deletions come last, so
  /// that an intention is not removed before the one that replaces it has arrived.
  Replicate changesTo(Snapshot state) {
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

  private static int size(ConfigEntry.Key key) {
    return Bytes.utf8(key.kind() + key.name()).length();
  }

  private static Bytes hash(byte[] encoded) {
    try {
      return Bytes.owning(MessageDigest.getInstance("SHA-256").digest(encoded));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks SHA-256", e);
    }
  }

  /// Kind, name and hash of each entry, each with its length.
  Bytes encode() {
    return Bytes.owning(
        ProtobufFields.message(
            96 * hashes.size(),
            out -> {
              for (Map.Entry<ConfigEntry.Key, Bytes> each : hashes.entrySet()) {
                out.writeStringNoTag(each.getKey().kind());
                out.writeStringNoTag(each.getKey().name());
                out.writeByteArrayNoTag(each.getValue().shared());
              }
            }));
  }

  static ConfigDigest decode(Bytes encoded) {
    Map<ConfigEntry.Key, Bytes> hashes = new LinkedHashMap<>();
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    try {
      while (!in.isAtEnd()) {
        var key = new ConfigEntry.Key(in.readString(), in.readString());
        Bytes hash = ProtobufFields.readBytes(in);
        if (hash.length() != HASH_BYTES) {
          throw new IOException("a hash has " + hash.length() + " bytes");
        }
        hashes.put(key, hash);
      }
    } catch (IOException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "malformed digest of configuration entries", e);
    }
    return new ConfigDigest(hashes);
  }
}
