package org.consulkv.state.txn;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.RowCodec;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckCodec;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.NodeCodec;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.ServiceCodec;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.kv.KvFields;

/// Encodes transactions. Each operation is a message in the field of its kind. If a server does not
/// know the kind, it stops: it must not skip what others apply.
public final class TxnCommandCodec {
  private static final int KV = 1;
  private static final int NODE = 2;
  private static final int SERVICE = 3;
  private static final int CHECK = 4;
  private static final int OPTIONS = 14;
  private static final int UNKNOWN = 15;

  private static final List<KvVerb> KV_VERBS = List.of(KvVerb.values());

  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              40,
              TxnCommand.class,
              TxnCommandCodec::size,
              TxnCommandCodec::write,
              TxnCommandCodec::read));

  private TxnCommandCodec() {}

  private static int size(TxnCommand command) {
    int size = 64;
    for (TxnOp operation : command.operations()) {
      size += operation instanceof TxnOp.KvOp kv ? 16 + fields(kv).size() : 512;
    }
    return size;
  }

  private static boolean hasOptions(TxnCommand command) {
    return command.details() || command.branches() != null;
  }

  private static void writeOptions(TxnCommand command, CodedOutputStream out) throws IOException {
    ProtobufFields.flag(out, 1, command.details());
    TxnCommand.Branches branches = command.branches();
    if (branches != null) {
      out.writeBool(2, true);
      out.writeUInt32(3, branches.thenStart());
      out.writeUInt32(4, branches.elseStart());
    }
  }

  private static void write(TxnCommand command, CodedOutputStream out) throws IOException {
    if (hasOptions(command)) {
      out.writeByteArray(
          OPTIONS, ProtobufFields.message(32, inner -> writeOptions(command, inner)));
    }
    for (TxnOp operation : command.operations()) {
      switch (operation) {
        case TxnOp.KvOp kv -> {
          KvFields fields = fields(kv);
          out.writeByteArray(KV, ProtobufFields.message(fields.size(), fields::write));
        }
        case TxnOp.NodeOp op ->
            out.writeByteArray(NODE, onCatalog(op.verb(), NodeCodec.NODE, op.node()));
        case TxnOp.ServiceOp op ->
            out.writeByteArray(SERVICE, onCatalog(op.verb(), ServiceCodec.SERVICE, op.service()));
        case TxnOp.CheckOp op ->
            out.writeByteArray(CHECK, onCatalog(op.verb(), CheckCodec.CHECK, op.check()));
        case TxnOp.UnknownVerb unknown ->
            out.writeByteArray(
                UNKNOWN,
                ProtobufFields.message(
                    64,
                    inner -> {
                      ProtobufFields.text(inner, 1, unknown.kind());
                      ProtobufFields.text(inner, 2, unknown.verb());
                    }));
      }
    }
  }

  private static KvFields fields(TxnOp.KvOp kv) {
    return new KvFields(
        kv.key(),
        kv.value(),
        kv.flags(),
        kv.index(),
        kv.session(),
        kv.verb().number(),
        kv.ttl().toNanos());
  }

  private static TxnCommand read(CodedInputStream in) throws IOException {
    List<TxnOp> operations = new ArrayList<>();
    TxnCommand.Branches branches = null;
    boolean details = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int kind = ProtobufFields.field(tag);
      CodedInputStream content = CodedInputStream.newInstance(in.readByteArray());
      if (kind == OPTIONS) {
        DecodedFields options = DecodedFields.read(content);
        details = options.number(1) != 0;
        if (options.number(2) != 0) {
          branches = new TxnCommand.Branches((int) options.number(3), (int) options.number(4));
        }
        continue;
      }
      operations.add(
          switch (kind) {
            case KV -> kv(KvFields.read(content));
            case NODE -> {
              OnCatalog<Node> op = onCatalog(content, NodeCodec.NODE);
              yield new TxnOp.NodeOp(op.verb, op.row);
            }
            case SERVICE -> {
              OnCatalog<Service> op = onCatalog(content, ServiceCodec.SERVICE);
              yield new TxnOp.ServiceOp(op.verb, op.row);
            }
            case CHECK -> {
              OnCatalog<Check> op = onCatalog(content, CheckCodec.CHECK);
              yield new TxnOp.CheckOp(op.verb, op.row);
            }
            case UNKNOWN -> unknown(content);
            default -> throw unsupported("operation kind " + kind);
          });
    }
    if (branches != null && !branches.fit(operations)) {
      throw unsupported(branches.toString());
    }
    return new TxnCommand(operations, branches, details);
  }

  private record OnCatalog<T>(CatalogVerb verb, T row) {}

  private static <T> byte[] onCatalog(CatalogVerb verb, RowCodec<T> codec, T row) {
    return ProtobufFields.message(
        512,
        out -> {
          out.writeUInt32(1, verb.number());
          out.writeByteArray(2, ProtobufFields.message(512, inner -> codec.write(row, inner)));
        });
  }

  private static <T> OnCatalog<T> onCatalog(CodedInputStream in, RowCodec<T> codec)
      throws IOException {
    int number = 0;
    byte[] value = {};
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case 1 -> number = in.readUInt32();
        case 2 -> value = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    for (CatalogVerb verb : CatalogVerb.values()) {
      if (verb.number() == number) {
        return new OnCatalog<>(verb, codec.read(CodedInputStream.newInstance(value)));
      }
    }
    throw unsupported("verb number " + number);
  }

  private static TxnOp kv(KvFields fields) throws IOException {
    for (KvVerb verb : KV_VERBS) {
      if (verb.number() == fields.verb()) {
        return new TxnOp.KvOp(
            verb,
            fields.key(),
            fields.value(),
            fields.flags(),
            fields.index(),
            fields.session(),
            Duration.ofNanos(fields.ttlNanos()));
      }
    }
    throw unsupported("verb number " + fields.verb());
  }

  /// An unknown operation must not fail like others: servers that know it would apply it, and the
  /// states would differ.
  private static IOException unsupported(String what) {
    return new IOException("this release does not support transactions with " + what);
  }

  private static TxnOp unknown(CodedInputStream in) throws IOException {
    String kind = "";
    String verb = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case 1 -> kind = in.readString();
        case 2 -> verb = in.readString();
        default -> in.skipField(tag);
      }
    }
    return new TxnOp.UnknownVerb(kind, verb);
  }
}
