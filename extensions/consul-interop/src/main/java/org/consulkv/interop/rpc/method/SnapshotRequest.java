package org.consulkv.interop.rpc.method;

import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// The request to save or restore a snapshot.
record SnapshotRequest(boolean restores, String datacenter, String token, boolean stale) {
  private static final long SAVE = 0;
  private static final long RESTORE = 1;
  private static final Set<String> FIELDS = Set.of("Op", "Datacenter", "Token", "AllowStale");

  /// @throws ApiException if it is malformed, or has another field with a value
  static SnapshotRequest decode(Bytes encoded) {
    try {
      MsgMap fields = new MsgReader(encoded).map();
      for (String name : fields.names()) {
        if (!FIELDS.contains(name) && !WireDecoder.isEmpty(fields.entries().get(name))) {
          throw ApiException.refused("unknown field " + name);
        }
      }
      long operation = fields.integer("Op");
      if (operation != SAVE && operation != RESTORE) {
        throw ApiException.refused("unknown snapshot operation " + operation);
      }
      return new SnapshotRequest(
          operation == RESTORE,
          fields.text("Datacenter"),
          fields.text("Token"),
          fields.bool("AllowStale"));
    } catch (MalformedException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "malformed request: " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return "SnapshotRequest[restores=" + restores + "]"; // without the token
  }
}
