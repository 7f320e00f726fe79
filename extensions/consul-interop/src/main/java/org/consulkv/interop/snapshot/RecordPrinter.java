package org.consulkv.interop.snapshot;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.format.json.Json;
import org.consulkv.state.store.Store;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// Prints the records of a `state.bin` as lines of JSON, for `consul snapshot decode`. A native
/// state is printed as its export, so that both formats have Consul's names of types and fields.
public final class RecordPrinter {
  private RecordPrinter() {}

  /// @return what the output omits, in sentences
  /// @throws IOException if the state is invalid
  public static List<String> print(InputStream source, OutputStream out) throws IOException {
    var state = new BufferedInputStream(source);
    state.mark(1);
    boolean ofConsul = ConsulImport.recognizes(state.read());
    state.reset();
    if (ofConsul) {
      printRecords(state, out);
      return List.of();
    }
    var store = new Store();
    store.restore(state);
    Pipe pipe = Pipe.open();
    CompletableFuture<Void> export =
        CompletableFuture.runAsync(
            () -> {
              try (OutputStream records = Channels.newOutputStream(pipe.sink())) {
                ConsulExport.writeForReading(store.snapshot(), records);
              } catch (IOException e) {
                throw new CompletionException(e);
              }
            },
            Thread::startVirtualThread);
    try (InputStream records = Channels.newInputStream(pipe.source())) {
      printRecords(records, out);
    }
    export.join();
    return ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE)
        .omitted()
        .entrySet()
        .stream()
        .map(it -> it.getValue() + " " + it.getKey())
        .toList();
  }

  private static void printRecords(InputStream state, OutputStream out) throws IOException {
    var records = new RecordReader(state);
    while (records.next()) {
      out.write(
          Json.bytes(
              false,
              json -> {
                json.writeStartObject();
                json.writeName("Data");
                write(json, records.type() == RecordType.KEY.number, "", records.value());
                json.writeStringProperty("Type", RecordType.label(records.type()));
                json.writeEndObject();
              }));
      out.write('\n');
    }
  }

  /// Consul's MessagePack encodes text, binary data and times alike, so the name decides.
  private static void write(
      JsonGenerator json, boolean isKey, String name, @Nullable Object value) {
    switch (value) {
      case MsgMap map -> {
        json.writeStartObject();
        for (Map.Entry<String, @Nullable Object> field : map.entries().entrySet()) {
          json.writeName(field.getKey());
          write(json, isKey, field.getKey(), field.getValue());
        }
        json.writeEndObject();
      }
      case List<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          write(json, isKey, name, element);
        }
        json.writeEndArray();
      }
      case Long flags when isKey -> Json.unsigned(json, flags);
      case Bytes bytes when name.equals("Hash") || (isKey && name.equals("Value")) ->
          json.writeBinary(bytes.toArray());
      case Bytes bytes when isTime(name, bytes) -> {
        ByteBuffer time = ByteBuffer.wrap(bytes.toArray());
        long seconds = time.getLong(1) - RecordFields.GO_EPOCH_SECONDS;
        json.writeString(Instant.ofEpochSecond(seconds, time.getInt(9)).toString());
      }
      case Bytes bytes -> json.writeString(bytes.toUtf8());
      case null, default -> Json.value(json, value);
    }
  }

  /// Go's binary form starts with its version, 1, and the seconds, whose first bytes are zero.
  private static boolean isTime(String name, Bytes bytes) {
    return name.matches(".*(Time|At)|Not(Before|After)")
        && bytes.toArray().length == RecordFields.TIME_BYTES
        && ByteBuffer.wrap(bytes.toArray()).getInt() == 1 << 24;
  }
}
