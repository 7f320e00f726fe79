package org.consulkv.state.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.acl.AclCommandCodec;
import org.consulkv.state.autopilot.AutopilotCodec;
import org.consulkv.state.ca.CaCodec;
import org.consulkv.state.catalog.CatalogCommandCodec;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.configentry.ConfigCommandCodec;
import org.consulkv.state.connect.ServiceCaCodec;
import org.consulkv.state.coordinate.CoordinateCommandCodec;
import org.consulkv.state.history.HistoryCommandCodec;
import org.consulkv.state.kv.ExtendedKvCommandCodec;
import org.consulkv.state.kv.KvCommandCodec;
import org.consulkv.state.query.QueryCommandCodec;
import org.consulkv.state.restore.RestoreCommandCodec;
import org.consulkv.state.session.SessionCommandCodec;
import org.consulkv.state.txn.TxnCommandCodec;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes commands in protobuf's wire format, so that servers of different releases
/// can read each other's commands. A command is a message with its kind (1), whether a release that
/// does not know the kind may skip it (2), its content (3), and optionally a [Stamp] (4 to 6) and
/// the owners of a [Command.Authorized] (7). Unknown fields are skipped.
public final class CommandCodec {
  private static final int KIND = 1;
  private static final int IGNORABLE = 2;
  private static final int CONTENT = 3;
  private static final int TIME = 4;
  private static final int AUTHOR = 5;
  private static final int CLOCK = 6;
  private static final int OWNER = 7;
  private static final int AUTOMATIC = 8;

  private static final CommandKind<Command.RaiseVersion> RAISE_VERSION =
      new CommandKind<>(
          10,
          Command.RaiseVersion.class,
          _ -> 8,
          (command, out) -> out.writeUInt32(1, command.version()),
          CommandCodec::readRaiseVersion);

  static final List<CommandKind<?>> KINDS =
      Stream.of(
              List.of(RAISE_VERSION),
              KvCommandCodec.KINDS,
              ExtendedKvCommandCodec.KINDS,
              HistoryCommandCodec.KINDS,
              SessionCommandCodec.KINDS,
              CatalogCommandCodec.KINDS,
              CoordinateCommandCodec.KINDS,
              TxnCommandCodec.KINDS,
              RestoreCommandCodec.KINDS,
              QueryCommandCodec.KINDS,
              AutopilotCodec.KINDS,
              ConfigCommandCodec.KINDS,
              AclCommandCodec.KINDS,
              CaCodec.KINDS,
              ServiceCaCodec.KINDS)
          .<CommandKind<?>>flatMap(List::stream)
          .toList();

  private static final Map<Class<?>, CommandKind<?>> BY_TYPE =
      KINDS.stream().collect(Collectors.toUnmodifiableMap(CommandKind::type, Function.identity()));

  private static final Map<Integer, CommandKind<?>> BY_NUMBER =
      KINDS.stream()
          .collect(Collectors.toUnmodifiableMap(CommandKind::number, Function.identity()));

  private CommandCodec() {}

  private static CommandKind<?> kindOf(Command command) {
    CommandKind<?> kind = BY_TYPE.get(command.getClass());
    if (kind == null) {
      throw new Invariant.Broken(command.getClass() + " has no codec");
    }
    return kind;
  }

  private static Command.RaiseVersion readRaiseVersion(CodedInputStream in) throws IOException {
    int version = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (ProtobufFields.field(tag) == 1) {
        version = in.readUInt32();
      } else {
        in.skipField(tag);
      }
    }
    return new Command.RaiseVersion(version);
  }

  public static Bytes encode(Command command) {
    return command instanceof Command.Stamped stamped
        ? encode(stamped.command(), stamped.stamp())
        : encode(command, null);
  }

  /// @param stamp null for none
  public static Bytes encode(Command command, @Nullable Stamp stamp) {
    return command instanceof Command.Authorized authorized
        ? encode(authorized.command(), stamp, authorized.owners())
        : encode(command, stamp, List.of());
  }

  private static Bytes encode(Command command, @Nullable Stamp stamp, List<Ownership> owners) {
    CommandKind<?> kind = kindOf(command);
    byte[] content = kind.encode(command);
    return Bytes.owning(
        ProtobufFields.message(
            content.length + (stamp == null ? 16 : 112) + 128 * owners.size(),
            out -> {
              out.writeUInt32(KIND, kind.number());
              out.writeByteArray(CONTENT, content);
              if (stamp != null) {
                writeStamp(stamp, out);
              }
              for (Ownership owner : owners) {
                out.writeByteArray(OWNER, owner.encode());
              }
            }));
  }

  private static void writeStamp(Stamp stamp, CodedOutputStream out) throws IOException {
    ProtobufFields.number(out, TIME, stamp.timeMillis());
    ProtobufFields.text(out, AUTHOR, stamp.author());
    Stamp.ClockReading clock = stamp.clock();
    if (clock != null) {
      out.writeByteArray(
          CLOCK,
          ProtobufFields.message(
              40,
              inner -> {
                ProtobufFields.number(inner, 1, clock.source());
                ProtobufFields.number(inner, 2, clock.nanos());
                ProtobufFields.number(inner, 3, clock.appliedIndex());
                Stamp.Predecessor predecessor = clock.predecessor();
                if (predecessor != null) {
                  ProtobufFields.number(inner, 4, predecessor.source());
                  ProtobufFields.number(inner, 5, predecessor.nanos());
                  inner.writeBool(6, true);
                }
              }));
    }
  }

  private static Stamp.ClockReading readClock(byte[] encoded) throws IOException {
    DecodedFields fields = DecodedFields.read(CodedInputStream.newInstance(encoded));
    Stamp.Predecessor predecessor =
        fields.number(6) == 0 ? null : new Stamp.Predecessor(fields.number(4), fields.number(5));
    return new Stamp.ClockReading(
        fields.number(1), fields.number(2), fields.number(3), predecessor);
  }

  /// Marks an encoded command as one that no client has requested: an agent repeats it if its
  /// effect is lost.
  public static Bytes automatic(Bytes encoded) {
    return Bytes.owning(
        ProtobufFields.message(
            encoded.length() + 2,
            out -> {
              out.writeRawBytes(encoded.shared());
              out.writeBool(AUTOMATIC, true);
            }));
  }

  /// Whether a command of the log has the mark of [#automatic].
  public static boolean isAutomatic(Bytes encoded) {
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (ProtobufFields.field(tag) == AUTOMATIC) {
          return in.readBool();
        }
        in.skipField(tag);
      }
      return false;
    } catch (IOException e) {
      throw new Invariant.Broken("cannot decode a command in the log: " + e.getMessage());
    }
  }

  /// Returns the number of the command's kind without decoding the rest; -1 if it is not the first
  /// field.
  public static int kind(Bytes encoded) {
    byte[] bytes = encoded.shared();
    boolean first = bytes.length > 1 && bytes[0] == KIND << 3;
    return first && bytes[1] >= 0 ? bytes[1] : -1;
  }

  /// Decodes a command from the log.
  ///
  /// @throws Invariant.Broken if that fails: a server must not skip a command that others apply
  public static Command decode(Bytes encoded) {
    try {
      return read(encoded);
    } catch (IOException e) {
      throw new Invariant.Broken("cannot decode a command in the log: " + e.getMessage());
    }
  }

  /// Decodes a request that has the format of a command. The content is decoded only if the kind is
  /// expected, so the caller cannot choose the decoder.
  ///
  /// @throws IOException if it is malformed, of another kind, or has a field that only servers set
  public static Command readRequest(Bytes encoded, Set<Class<? extends Command>> expected)
      throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    int number = in.readTag() == KIND << 3 ? in.readUInt32() : 0;
    CommandKind<?> kind = BY_NUMBER.get(number);
    if (kind == null || !expected.contains(kind.type())) {
      throw new IOException("unexpected command kind " + number);
    }
    if (ProtobufFields.field(in.readTag()) != CONTENT
        || in.readRawVarint32() != encoded.length() - in.getTotalBytesRead()) {
      throw new IOException("the command has other fields than its kind and content");
    }
    return kind.reader().read(in);
  }

  /// Decodes a command that another server sent.
  ///
  /// @throws IOException if it is malformed, or of an unknown kind that must not be skipped
  public static Command read(Bytes encoded) throws IOException {
    byte[] array = encoded.shared();
    CodedInputStream in = CodedInputStream.newInstance(array);
    int number = 0;
    boolean ignorable = false;
    int start = 0;
    int length = 0;
    long timeMillis = 0;
    String author = "";
    Stamp.ClockReading clock = null;
    List<Ownership> owners = new ArrayList<>(0);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case KIND -> number = in.readUInt32();
        case IGNORABLE -> ignorable = in.readBool();
        case TIME -> timeMillis = in.readUInt64();
        case AUTHOR -> author = in.readString();
        case CLOCK -> clock = readClock(in.readByteArray());
        case OWNER -> owners.add(Ownership.decode(in.readByteArray()));
        case CONTENT -> { // decoded in place, without a copy
          length = in.readRawVarint32();
          start = in.getTotalBytesRead();
          in.skipRawBytes(length);
        }
        default -> in.skipField(tag);
      }
    }
    CommandKind<?> kind = BY_NUMBER.get(number);
    if (kind != null) {
      Command content = kind.reader().read(CodedInputStream.newInstance(array, start, length));
      Command command = owners.isEmpty() ? content : new Command.Authorized(content, owners);
      return timeMillis == 0 && author.isEmpty() && clock == null
          ? command
          : new Command.Stamped(command, new Stamp(timeMillis, author, clock));
    }
    if (!ignorable) {
      throw new IOException("this release does not support command kind " + number);
    }
    return new Command.Ignored(number);
  }
}
