package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Collections;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.rpc.ForeignConnection;
import org.consulkv.rpc.ForeignProtocol;
import org.consulkv.state.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Selects the handlers of a connection by the byte that Consul's agents send first. Everything
/// that only Consul's servers send, such as Raft, is refused.
///
/// Threading: thread-safe.
public final class ConsulProtocol implements ForeignProtocol {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  static final int CALLS = 0;
  static final int TLS = 3;
  static final int MULTIPLEXED = 4;
  static final int SNAPSHOT = 5;
  static final int ANONYMOUS_TLS = 7;
  static final int GRPC = 8;

  /// A connection is probed after this time without input, and closed after twice as long.
  static final int IDLE_SECONDS = 30;

  private final RpcMethods methods;
  private final Set<String> services;
  private final Snapshots snapshots;
  private final BiConsumer<ChannelPipeline, RpcPeer> grpc;
  private final BooleanSupplier lacksAuthority;

  /// @param methods all that calls can reach
  /// @param grpc appends the handlers of HTTP/2
  /// @param lacksAuthority whether this server may not know the issuer of a valid certificate yet
  public ConsulProtocol(
      BooleanSupplier lacksAuthority,
      RpcMethods methods,
      Snapshots snapshots,
      BiConsumer<ChannelPipeline, RpcPeer> grpc) {
    this.lacksAuthority = lacksAuthority;
    this.grpc = grpc;
    this.methods = methods;
    this.snapshots = snapshots;
    services =
        methods.names().stream()
            .map(CallFormat::service)
            .collect(
                Collectors.collectingAndThen(Collectors.toSet(), Collections::unmodifiableSet));
  }

  @Override
  public boolean accept(int firstByte, ForeignConnection connection) {
    if (firstByte == TLS || firstByte == ANONYMOUS_TLS) {
      return startTls(firstByte, connection);
    }
    if (connection.caller() == CallerRole.ANONYMOUS) {
      return refuse(connection, firstByte, "verify_incoming requires a trusted certificate");
    }
    switch (firstByte) {
      case CALLS ->
          serve(connection, new PlainCallCodec(new CallFormat(methods, services, connection)));
      case MULTIPLEXED ->
          serve(
              connection,
              new YamuxCodec(
                  new CallFormat(methods, services, connection),
                  connection.limits().callsPerConnection()));
      case SNAPSHOT -> connection.pipeline().addLast(new SnapshotExchange(connection, snapshots));
      case GRPC -> {
        connection.takeTurns();
        grpc.accept(connection.pipeline(), connection.peer());
      }
      default -> {
        return refuse(connection, firstByte, "not a protocol of Consul's client agents");
      }
    }
    return true;
  }

  private boolean startTls(int firstByte, ForeignConnection connection) {
    if (firstByte == TLS && connection.startTls()) {
      connection.pipeline().addLast(new ByteInsideTls(connection));
    } else if (firstByte == ANONYMOUS_TLS && connection.startAnonymousTls()) {
      serve(connection, new PlainCallCodec(new CallFormat(methods, services, connection)));
    } else {
      return refuse(connection, firstByte, "the TLS settings of this server do not allow it");
    }
    return true;
  }

  private void serve(ForeignConnection connection, ChannelHandler codec) {
    connection.pipeline().addLast(new IdleStateHandler(IDLE_SECONDS, 0, 0));
    connection.serveCalls(methods, codec);
  }

  private static boolean refuse(ForeignConnection connection, int firstByte, String reason) {
    LOG.atWarn()
        .addKeyValue("address", connection.pipeline().channel().remoteAddress())
        .addKeyValue("byte", firstByte)
        .addKeyValue("error", reason)
        .log("refused an RPC connection");
    return false;
  }

  private final class ByteInsideTls extends PrefaceDecoder {
    private final ForeignConnection connection;

    ByteInsideTls(ForeignConnection connection) {
      super(connection.limits().handshakeTimeout());
      this.connection = connection;
    }

    @Override
    Outcome read(ByteBuf in) {
      if (connection.caller() == CallerRole.ANONYMOUS && lacksAuthority.getAsBoolean()) {
        LOG.atDebug()
            .addKeyValue("address", connection.pipeline().channel().remoteAddress())
            .log("closed an RPC connection, because this server has not caught up yet");
        return Outcome.REFUSED;
      }
      return accept(in.readUnsignedByte(), connection) ? Outcome.ACCEPTED : Outcome.REFUSED;
    }
  }
}
