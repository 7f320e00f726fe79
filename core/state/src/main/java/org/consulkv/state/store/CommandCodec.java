package org.consulkv.state.store;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.Command;
import org.consulkv.state.LogCodec;
import org.consulkv.state.Stamp;
import org.consulkv.state.acl.AclCodec;
import org.consulkv.state.activity.ActivityCodec;
import org.consulkv.state.agentless.AgentlessCodec;
import org.consulkv.state.autopilot.AutopilotCodec;
import org.consulkv.state.ca.CaCodec;
import org.consulkv.state.catalog.CatalogCodec;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.codec.MessageCodec;
import org.consulkv.state.codec.MessageReader;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.state.codec.TextPool;
import org.consulkv.state.configentry.ConfigEntryCodec;
import org.consulkv.state.connect.ServiceCaCodec;
import org.consulkv.state.coordinate.CoordinateCodec;
import org.consulkv.state.health.KeyHealthCodec;
import org.consulkv.state.history.HistoryCodec;
import org.consulkv.state.kv.KvCodec;
import org.consulkv.state.query.QueryCodec;
import org.consulkv.state.restore.RestoreCodec;
import org.consulkv.state.session.SessionCodec;
import org.consulkv.state.txn.TxnCodec;
import org.jspecify.annotations.Nullable;

/// Writes and reads the message `LogCommand` of `log.proto`, which holds a command of any kind.
///
/// A server stops at an unknown command that is not marked as skippable, because its state would
/// otherwise silently differ from that of the others.
public final class CommandCodec {
  private static final int KIND = 1;
  private static final int IGNORABLE = 2;
  private static final int CONTENT = 3;
  private static final int STAMP = 4;
  private static final int OWNER = 5;
  private static final int AUTOMATIC = 6;
  private static final int ATTEMPT = 7;

  /// All kinds of commands. A class of its own, which client agents never load.
  private static final class Kinds {
    static final List<MessageCodec<? extends Command>> ALL =
        Stream.of(
                LogCodec.COMMANDS,
                KvCodec.COMMANDS,
                KeyHealthCodec.COMMANDS,
                HistoryCodec.COMMANDS,
                SessionCodec.COMMANDS,
                CatalogCodec.COMMANDS,
                AgentlessCodec.COMMANDS,
                CoordinateCodec.COMMANDS,
                TxnCodec.COMMANDS,
                RestoreCodec.COMMANDS,
                QueryCodec.COMMANDS,
                AutopilotCodec.COMMANDS,
                ConfigEntryCodec.COMMANDS,
                AclCodec.COMMANDS,
                CaCodec.COMMANDS,
                ServiceCaCodec.COMMANDS,
                ActivityCodec.COMMANDS)
            .flatMap(List::stream)
            .toList();

    static final Map<Class<?>, MessageCodec<? extends Command>> BY_TYPE =
        ALL.stream().collect(Collectors.toUnmodifiableMap(MessageCodec::type, Function.identity()));

    static final Map<Integer, MessageCodec<? extends Command>> BY_NUMBER =
        ALL.stream().collect(Collectors.toUnmodifiableMap(MessageCodec::kind, Function.identity()));
  }

  private CommandCodec() {}

  /// The types of all commands that the log can hold.
  static List<Class<? extends Command>> types() {
    return Kinds.ALL.stream().<Class<? extends Command>>map(MessageCodec::type).toList();
  }

  private static MessageCodec<? extends Command> kindOf(Command command) {
    MessageCodec<? extends Command> kind = Kinds.BY_TYPE.get(command.getClass());
    if (kind == null) {
      throw new Invariant.Broken(command.getClass() + " has no codec");
    }
    return kind;
  }

  public static Bytes encode(Command command) {
    return command instanceof Command.Stamped stamped
        ? encode(stamped.command(), stamped.stamp())
        : encode(command, null);
  }

  /// @param stamp null for none
  public static Bytes encode(Command command, @Nullable Stamp stamp) {
    return command instanceof AuthorizedCommand authorized
        ? encode(kindOf(authorized.command()), authorized.command(), stamp, authorized.owners())
        : encode(kindOf(command), command, stamp, List.of());
  }

  private static Bytes encode(
      MessageCodec<? extends Command> kind,
      Command command,
      @Nullable Stamp stamp,
      List<Ownership> owners) {
    var out = new MessageWriter();
    out.number(KIND, kind.kind());
    writeContent(kind, command, out);
    if (stamp != null) {
      int start = out.begin(STAMP);
      LogCodec.writeStamp(stamp, out);
      out.end(start);
    }
    for (Ownership owner : owners) {
      int start = out.begin(OWNER);
      CatalogCodec.writeOwnership(owner, out);
      out.end(start);
    }
    return Bytes.owning(out.toByteArray());
  }

  private static <C> void writeContent(MessageCodec<C> kind, Command command, MessageWriter out) {
    int start = out.begin(CONTENT);
    kind.write(kind.type().cast(command), out);
    out.end(start);
  }

  /// Marks an encoded command as one that no client has requested: an agent repeats it if its
  /// effect is lost.
  public static Bytes automatic(Bytes encoded) {
    var mark = new MessageWriter();
    mark.flag(AUTOMATIC, true);
    return encoded.concat(Bytes.owning(mark.toByteArray()));
  }

  /// Adds the tag of an attempt to an encoded command.
  public static Bytes tagged(Bytes encoded, AttemptTag tag) {
    var out = new MessageWriter();
    int start = out.begin(ATTEMPT);
    LogCodec.writeAttemptTag(tag, out);
    out.end(start);
    return encoded.concat(Bytes.owning(out.toByteArray()));
  }

  /// The tag that [#tagged] has added to a command of the log; null if it has none.
  static @Nullable AttemptTag attempt(Bytes encoded) {
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == ATTEMPT) {
          return LogCodec.readAttemptTag(new MessageReader(in.readByteArray()));
        }
        in.skipField(tag);
      }
      return null;
    } catch (IOException e) {
      throw new Invariant.Broken("cannot decode a command in the log: " + e.getMessage());
    }
  }

  /// Whether a command of the log has the mark of [#automatic].
  public static boolean isAutomatic(Bytes encoded) {
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == AUTOMATIC) {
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
    return decode(encoded, null);
  }

  /// @param texts supplies repeated texts; null for none
  static Command decode(Bytes encoded, @Nullable TextPool texts) {
    try {
      return read(encoded, texts);
    } catch (IOException e) {
      throw new Invariant.Broken("cannot decode a command in the log: " + e.getMessage());
    }
  }

  /// Decodes a command that another server sent.
  ///
  /// @throws IOException if it is malformed, or of an unknown kind that must not be skipped
  public static Command read(Bytes encoded) throws IOException {
    return read(encoded, null);
  }

  private static Command read(Bytes encoded, @Nullable TextPool texts) throws IOException {
    byte[] array = encoded.shared();
    CodedInputStream in = CodedInputStream.newInstance(array);
    int number = 0;
    boolean ignorable = false;
    int start = 0;
    int length = 0;
    Stamp stamp = null;
    List<Ownership> owners = new ArrayList<>(0);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case KIND -> number = in.readUInt32();
        case IGNORABLE -> ignorable = in.readBool();
        case STAMP -> stamp = LogCodec.readStamp(new MessageReader(in.readByteArray()));
        case OWNER -> owners.add(CatalogCodec.readOwnership(new MessageReader(in.readByteArray())));
        case CONTENT -> { // decoded in place, without a copy
          length = in.readRawVarint32();
          start = in.getTotalBytesRead();
          in.skipRawBytes(length);
        }
        default -> in.skipField(tag);
      }
    }
    MessageCodec<? extends Command> kind = Kinds.BY_NUMBER.get(number);
    if (kind != null) {
      Command content =
          kind.read(
              new MessageReader(CodedInputStream.newInstance(array, start, length)).sharing(texts));
      Command command = owners.isEmpty() ? content : new AuthorizedCommand(content, owners);
      return stamp == null ? command : new Command.Stamped(command, stamp);
    }
    if (!ignorable) {
      throw new IOException("this release does not support command kind " + number);
    }
    return new Command.Ignored(number);
  }
}
