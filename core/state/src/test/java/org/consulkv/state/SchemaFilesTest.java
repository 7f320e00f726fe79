package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.txn.TxnCodec;
import org.consulkv.testkit.records.RecordExtremes;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The `.proto` files describe the real format: protobuf's own implementation, given only them,
/// reads what the codecs write, and writes what they read.
class SchemaFilesTest {
  /// The messages by their name in `org.consulkv.state`, by `kind 1`, and by `table kvs`.
  private static final Map<String, Descriptor> MESSAGES = new HashMap<>();

  @BeforeAll
  static void readSchemas() throws Exception {
    List<FileDescriptor> files = new ArrayList<>();
    byte[] set = Files.readAllBytes(Path.of("target/schemas.binpb"));
    for (FileDescriptorProto file : FileDescriptorSet.parseFrom(set).getFileList()) {
      files.add(FileDescriptor.buildFrom(file, files.toArray(FileDescriptor[]::new)));
      files.getLast().getMessageTypes().forEach(SchemaFilesTest::add);
    }
  }

  private static void add(Descriptor message) {
    MESSAGES.put(message.getFullName().replace("org.consulkv.state.", ""), message);
    UnknownFieldSet options = message.getOptions().getUnknownFields();
    options.getField(50001).getVarintList().forEach(kind -> MESSAGES.put("kind " + kind, message));
    for (ByteString table : options.getField(50002).getLengthDelimitedList()) {
      MESSAGES.put("table " + table.toStringUtf8(), message);
    }
    message.getNestedTypes().forEach(SchemaFilesTest::add);
  }

  @ParameterizedTest
  @MethodSource("org.consulkv.state.StoredFormatsTest#commands")
  void describeEveryCommand(Class<? extends Command> type) throws IOException {
    for (Command command : RecordExtremes.of(type).values()) {
      Message logged = parse("LogCommand", CommandCodec.encode(command).shared());
      var content = logged.getDescriptorForType().findFieldByName("content");
      Message parsed =
          parse(
              "kind " + field(logged, "kind"),
              ((ByteString) logged.getField(content)).toByteArray());

      byte[] again =
          logged.toBuilder().setField(content, parsed.toByteString()).build().toByteArray();

      assertThat(CommandCodec.read(Bytes.owning(again))).isEqualTo(command);
    }
  }

  @ParameterizedTest
  @MethodSource("org.consulkv.state.StoredFormatsTest#tables")
  <T> void describeEveryRow(Table<T> table, Class<T> type) throws IOException {
    for (T row : RecordExtremes.of(type).values()) {
      Message parsed = parse("table " + table.name(), table.codec().encode(row));

      assertThat(table.codec().decode(parsed.toByteArray())).isEqualTo(row);
    }
  }

  @Test
  void describeWhatSurroundsACommand() throws IOException {
    var owner = new Ownership(Ownership.Kind.CHECK, "n", "c", null);
    var command = new AuthorizedCommand(new KvCommand.Delete(Key.of("a")), List.of(owner));
    Bytes encoded = CommandCodec.automatic(CommandCodec.encode(command, new Stamp(7, "me", null)));

    assertThat(parse("LogCommand", encoded.shared()))
        .isEqualTo(
            message(
                "LogCommand",
                """
                kind: 3 content: "\\n\\001a" stamp { time_millis: 7 author: "me" }
                owners { kind: KIND_CHECK node: "n" id: "c" } automatic: true
                """));
  }

  @Test
  void describeTheBlocksOfASnapshot() throws IOException {
    var file = new ByteArrayOutputStream();
    var writer = new StateImage.Writer(file, 1, 9, 2);
    writer.start(KvTable.REAPED, 8);
    writer.row(KvTable.REAPED, new KvTable.Reaped(1));
    writer.finish();
    byte[] bytes = file.toByteArray();

    assertThat(parse("Block", Arrays.copyOfRange(bytes, 16, 16 + ByteBuffer.wrap(bytes).getInt(8))))
        .isEqualTo(
            message(
                "Block",
                """
                header { version: 1 index: 9 restore_index: 2 }
                tables { name: "tombstones-reaped" last_index: 8 } rows: "\\010\\001"
                """));
  }

  /// The length of a nested message takes one more byte at each of these sizes.
  @ParameterizedTest
  @ValueSource(ints = {1 << 7, 1 << 14, 1 << 21})
  void holdForLongMessages(int size) throws IOException {
    for (int length = size - 8; length <= size; length++) {
      var set = new KvCommand.Set(Key.of("a"), Bytes.utf8("v".repeat(length)), 0);
      byte[] encoded = CommandCodec.encode(set, new Stamp(1, "", null)).shared();

      assertThat(Arrays.mismatch(parse("LogCommand", encoded).toByteArray(), encoded)).isNegative();
      assertThat(((Command.Stamped) CommandCodec.read(Bytes.owning(encoded))).command())
          .isEqualTo(set);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"operations {}", "operations { kv {} }", "operations { kv { verb: 99 } }"})
  void readersRefuseAnOperationOfALaterRelease(String text) throws IOException {
    byte[] encoded = message("txn.TxnCommand", text).toByteArray();

    assertThatThrownBy(() -> TxnCodec.TXN_COMMAND.decode(encoded))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("this release does not support");
  }

  /// Any other exception would not be answered as a malformed request.
  @ParameterizedTest
  @MethodSource("org.consulkv.state.StoredFormatsTest#commands")
  void readersReportDamageAsAnIoException(Class<? extends Command> type) {
    Command command = RecordExtremes.of(type).values().iterator().next();
    byte[] encoded = CommandCodec.encode(command).shared();
    int refused = 0;
    for (int at = 0; at < encoded.length; at++) {
      for (int value : new int[] {0, 1, 0x7f, 0xff}) {
        byte[] damaged = encoded.clone();
        damaged[at] = (byte) value;
        try {
          var _ = CommandCodec.read(Bytes.owning(damaged));
        } catch (IOException _) {
          refused++;
        }
      }
    }
    assertThat(refused).isPositive();
  }

  private static Object field(Message message, String name) {
    return message.getField(message.getDescriptorForType().findFieldByName(name));
  }

  private static Message message(String name, String text) throws IOException {
    var builder = DynamicMessage.newBuilder(Objects.requireNonNull(MESSAGES.get(name), name));
    TextFormat.merge(text, builder);
    return builder.build();
  }

  private static Message parse(String name, byte[] encoded) throws IOException {
    var message =
        DynamicMessage.parseFrom(Objects.requireNonNull(MESSAGES.get(name), name), encoded);
    assertDescribed(message);
    return message;
  }

  private static void assertDescribed(Object value) {
    if (value instanceof Message message) {
      assertThat(message.getUnknownFields().asMap()).isEmpty();
      message.getAllFields().values().forEach(SchemaFilesTest::assertDescribed);
    } else if (value instanceof List<?> list) {
      list.forEach(SchemaFilesTest::assertDescribed);
    }
  }
}
