package org.consulkv.state.configentry;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCommand.CompareAndDelete;
import org.consulkv.state.configentry.ConfigCommand.CompareAndSet;
import org.consulkv.state.configentry.ConfigCommand.Delete;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigCommand.Set;

/// Encodes commands on configuration entries.
public final class ConfigCommandCodec {
  private static final int KIND = 1;
  private static final int NAME = 2;
  private static final int ENTRY = 1;
  private static final int EXPECTED_INDEX = 2;
  private static final int DELETED_INDEX = 3;
  private static final int DELETION = 2;

  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              90,
              Set.class,
              set -> size(set.entry()),
              (set, out) -> ConfigCodec.ENTRY.write(set.entry(), out),
              in -> new Set(ConfigCodec.ENTRY.read(in))),
          new CommandKind<>(
              91,
              CompareAndSet.class,
              cas -> size(cas.entry()),
              ConfigCommandCodec::write,
              ConfigCommandCodec::readCompareAndSet),
          new CommandKind<>(
              92,
              Delete.class,
              delete -> 64,
              ConfigCommandCodec::writeDelete,
              ConfigCommandCodec::readDelete),
          new CommandKind<>(
              93,
              CompareAndDelete.class,
              cas -> 64,
              (cas, out) -> {
                ProtobufFields.text(out, KIND, cas.kind());
                ProtobufFields.text(out, NAME, cas.name());
                ProtobufFields.number(out, DELETED_INDEX, cas.expectedIndex());
              },
              ConfigCommandCodec::readCompareAndDelete),
          new CommandKind<>(
              94,
              Replicate.class,
              changes ->
                  changes.written().stream().mapToInt(ConfigCommandCodec::size).sum()
                      + 64 * changes.deleted().size(),
              ConfigCommandCodec::writeReplicate,
              ConfigCommandCodec::readReplicate));

  private ConfigCommandCodec() {}

  private static int size(ConfigEntry entry) {
    return 64 + ConfigCodec.bytes(entry.data());
  }

  private static void write(CompareAndSet cas, CodedOutputStream out) throws IOException {
    out.writeByteArray(
        ENTRY,
        ProtobufFields.message(
            size(cas.entry()), inner -> ConfigCodec.ENTRY.write(cas.entry(), inner)));
    ProtobufFields.number(out, EXPECTED_INDEX, cas.expectedIndex());
  }

  private static CompareAndSet readCompareAndSet(CodedInputStream in) throws IOException {
    ConfigEntry entry = ConfigEntry.of("", "", ConfigValue.Fields.NONE);
    long expected = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case ENTRY ->
            entry = ConfigCodec.ENTRY.read(CodedInputStream.newInstance(in.readByteArray()));
        case EXPECTED_INDEX -> expected = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new CompareAndSet(entry, expected);
  }

  private static Delete readDelete(CodedInputStream in) throws IOException {
    CompareAndDelete fields = readCompareAndDelete(in);
    return new Delete(fields.kind(), fields.name());
  }

  private static CompareAndDelete readCompareAndDelete(CodedInputStream in) throws IOException {
    long expected = 0;
    String kind = "";
    String name = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case KIND -> kind = in.readString();
        case NAME -> name = in.readString();
        case DELETED_INDEX -> expected = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new CompareAndDelete(kind, name, expected);
  }

  private static void writeDelete(Delete delete, CodedOutputStream out) throws IOException {
    ProtobufFields.text(out, KIND, delete.kind());
    ProtobufFields.text(out, NAME, delete.name());
  }

  private static void writeReplicate(Replicate changes, CodedOutputStream out) throws IOException {
    for (ConfigEntry entry : changes.written()) {
      out.writeByteArray(
          ENTRY,
          ProtobufFields.message(size(entry), inner -> ConfigCodec.ENTRY.write(entry, inner)));
    }
    for (Delete delete : changes.deleted()) {
      out.writeByteArray(DELETION, ProtobufFields.message(64, inner -> writeDelete(delete, inner)));
    }
  }

  private static Replicate readReplicate(CodedInputStream in) throws IOException {
    List<ConfigEntry> written = new ArrayList<>();
    List<Delete> deleted = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case ENTRY ->
            written.add(ConfigCodec.ENTRY.read(CodedInputStream.newInstance(in.readByteArray())));
        case DELETION -> deleted.add(readDelete(CodedInputStream.newInstance(in.readByteArray())));
        default -> in.skipField(tag);
      }
    }
    return new Replicate(written, deleted);
  }
}
