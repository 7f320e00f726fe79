package org.consulkv.node.connect;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.node.acl.ReplicationRpc;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.configentry.ConfigReplicationSource;
import org.consulkv.server.configentry.ConfigReplicator;
import org.consulkv.state.Indexed;
import org.consulkv.state.codec.DecodedFields;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.store.CommandCodec;

/// Carries the calls of a [ConfigReplicator] to the primary datacenter.
record ConfigReplicationRpc(Router router, String primary) implements ConfigReplicator.Primary {
  private static final String METHOD = "config.changes";
  private static final Duration TIMEOUT = ConfigReplicationSource.MAX_WAIT.plusSeconds(10);

  // requests
  private static final int TOKEN = 1;
  private static final int DIGEST = 2;
  private static final int BLOCKS = 3;

  // responses
  private static final int COMMAND = 1;
  private static final int INDEX = 2;

  static void serve(ConfigReplicationSource source, RpcMethods methods) {
    methods
        .accepting(ReplicationRpc.MAX_DIGEST_BYTES)
        .on(METHOD, request -> RpcErrors.translate(() -> answer(source, request)));
  }

  private static CompletableFuture<Bytes> answer(ConfigReplicationSource source, Bytes encoded) {
    try {
      DecodedFields request = DecodedFields.read(CodedInputStream.newInstance(encoded.shared()));
      return source
          .changes(request.text(TOKEN), request.bytes(DIGEST), request.number(BLOCKS) != 0)
          .thenApply(ConfigReplicationRpc::encode);
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  @Override
  public CompletableFuture<Indexed<Replicate>> changes(String token, Bytes digest, boolean blocks) {
    byte[] request =
        ProtobufFields.message(
            digest.length() + 64,
            out -> {
              ProtobufFields.text(out, TOKEN, token);
              ProtobufFields.bytes(out, DIGEST, digest);
              ProtobufFields.flag(out, BLOCKS, blocks);
            });
    var call = new RoutedCall(METHOD, Bytes.owning(request), true, TIMEOUT, router.nanos());
    return router.toDatacenter(primary, call).thenApply(ConfigReplicationRpc::decode);
  }

  private static Bytes encode(Indexed<Replicate> changes) {
    Bytes command = CommandCodec.encode(changes.value());
    return Bytes.owning(
        ProtobufFields.message(
            command.length() + 32,
            out -> {
              ProtobufFields.bytes(out, COMMAND, command);
              ProtobufFields.number(out, INDEX, changes.index());
            }));
  }

  private static Indexed<Replicate> decode(Bytes encoded) {
    try {
      DecodedFields response = DecodedFields.read(CodedInputStream.newInstance(encoded.shared()));
      if (CommandCodec.read(response.bytes(COMMAND)) instanceof Replicate changes) {
        return new Indexed<>(response.number(INDEX), changes);
      }
      throw new IOException("unexpected kind of command");
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private static RpcException malformed(IOException cause) {
    return new RpcException(
        RpcException.Reason.REFUSED,
        "malformed message of " + METHOD + ": " + cause.getMessage(),
        cause);
  }
}
