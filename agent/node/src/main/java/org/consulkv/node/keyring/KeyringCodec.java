package org.consulkv.node.keyring;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.node.cluster.KeyringOperations.KeyringReport;
import org.consulkv.node.cluster.KeyringOperations.KeyringRequest;
import org.consulkv.node.cluster.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;

/// Encodes keyring requests and reports between servers: a version byte, followed by the fields in
/// order.
final class KeyringCodec {
  private static final int VERSION = 1;

  /// The maximum number of keys or messages; no pool has as many.
  private static final int MAX_ENTRIES = 100_000;

  private KeyringCodec() {}

  private interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  static Bytes encode(KeyringRequest request) {
    return written(out -> {
      out.writeUTF(request.action().name());
      out.writeUTF(request.key());
      out.writeByte(request.relays());
      out.writeUTF(request.token());
    });
  }

  /// @throws RpcException if the request is malformed
  static KeyringRequest request(Bytes bytes) {
    return read(
        bytes,
        in ->
            new KeyringRequest(
                KeyringAction.valueOf(in.readUTF()),
                in.readUTF(),
                in.readUnsignedByte(),
                true,
                // Earlier releases send no token.
                in.available() > 0 ? in.readUTF() : ""));
  }

  static Bytes encode(KeyringReport report) {
    return written(out -> {
      out.writeUTF(report.datacenter());
      out.writeInt(report.nodes());
      write(out, report.keys());
      write(out, report.primaries());
      write(out, report.messages());
      out.writeUTF(report.error());
    });
  }

  /// @throws RpcException if the report is malformed
  static KeyringReport report(Bytes bytes) {
    return read(
        bytes,
        in ->
            new KeyringReport(
                false,
                in.readUTF(),
                in.readInt(),
                numbers(texts(in)),
                numbers(texts(in)),
                texts(in),
                in.readUTF()));
  }

  private static void write(DataOutputStream out, Map<String, ?> map) throws IOException {
    out.writeInt(map.size());
    for (Map.Entry<String, ?> entry : map.entrySet()) {
      out.writeUTF(entry.getKey());
      out.writeUTF(entry.getValue().toString());
    }
  }

  private static SortedMap<String, String> texts(DataInputStream in) throws IOException {
    int count = in.readInt();
    if (count < 0 || count > MAX_ENTRIES) {
      throw new IOException("invalid length " + count);
    }
    SortedMap<String, String> map = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      map.put(in.readUTF(), in.readUTF());
    }
    return map;
  }

  private static SortedMap<String, Integer> numbers(Map<String, String> texts) {
    SortedMap<String, Integer> map = new TreeMap<>();
    texts.forEach((key, value) -> map.put(key, Integer.valueOf(value)));
    return map;
  }

  private static Bytes written(Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      writer.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException("in memory", e);
    }
    return Bytes.owning(bytes.toByteArray());
  }

  private static <T> T read(Bytes bytes, Reader<T> reader) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toArray()))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new IOException("unsupported version " + version);
      }
      return reader.read(in);
    } catch (IOException | IllegalArgumentException e) {
      throw new RpcException(
          RpcException.Reason.REFUSED, "malformed keyring message: " + e.getMessage(), e);
    }
  }
}
