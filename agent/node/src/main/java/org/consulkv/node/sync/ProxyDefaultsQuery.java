package org.consulkv.node.sync;

import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;

/// Queries the configuration entries that contain defaults for proxies. The encoded answer consists
/// of the commands that write them.
record ProxyDefaultsQuery() implements BlockingQuery<List<ConfigEntry>> {
  private static final int INDEX = 1;
  private static final int ENTRY = 2;

  @Override
  public Indexed<List<ConfigEntry>> evaluate(Snapshot snapshot, WatchSet watches) {
    Indexed<List<ConfigEntry>> services = ConfigQueries.list(snapshot, watches, SERVICE_DEFAULTS);
    List<ConfigEntry> entries = new ArrayList<>(services.value());
    entries.addAll(ConfigQueries.list(snapshot, watches, PROXY_DEFAULTS).value());
    return new Indexed<>(services.index(), List.copyOf(entries));
  }

  static Bytes encode(Indexed<List<ConfigEntry>> answer) {
    List<Bytes> entries =
        answer.value().stream()
            .map(entry -> CommandCodec.encode(new ConfigCommand.Set(entry)))
            .toList();
    return Bytes.owning(
        ProtobufFields.message(
            16 + entries.stream().mapToInt(entry -> entry.length() + 8).sum(),
            out -> {
              ProtobufFields.number(out, INDEX, answer.index());
              for (Bytes entry : entries) {
                ProtobufFields.bytes(out, ENTRY, entry);
              }
            }));
  }

  static Indexed<List<ConfigEntry>> decode(Bytes encoded) {
    long index = 0;
    List<ConfigEntry> entries = new ArrayList<>();
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case INDEX -> index = in.readUInt64();
          case ENTRY -> {
            if (CommandCodec.decode(ProtobufFields.readBytes(in))
                instanceof ConfigCommand.Set(var entry)) {
              entries.add(entry);
            }
          }
          default -> in.skipField(tag);
        }
      }
    } catch (IOException e) {
      throw new RpcException(Reason.LOST, "malformed answer: " + e.getMessage());
    }
    return new Indexed<>(index, List.copyOf(entries));
  }
}
