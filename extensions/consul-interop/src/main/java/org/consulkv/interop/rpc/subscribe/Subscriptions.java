package org.consulkv.interop.rpc.subscribe;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.time.Duration;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.router.Router;
import org.consulkv.runtime.Agent;
import org.consulkv.server.Server;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Caller;

/// The gRPC service through which agents of Consul 1.10 and later follow the instances of services,
/// and the calls through which their proxies watch cluster peering.
///
/// Threading: thread-safe.
public final class Subscriptions {
  /// Longer than an election takes.
  private static final Duration MAX_LEADERLESS = Duration.ofSeconds(15);

  private final Feeds feeds;
  private final RpcHandler peering;
  private final ServerState server;
  private final Duration maxLeaderless;
  private final Account streams;

  /// The facts about this server that end subscriptions. Its methods are called on any thread.
  public interface ServerState {
    /// False until its state has caught up, while it is degraded, and when it stops.
    boolean isServing();

    /// The time since this server last heard from a leader.
    Duration lastContact();

    /// Whether this server has lost its leader, and the others may have one.
    default boolean isCutOff() {
      return false;
    }

    /// The caller of a subscription: its token if that is known to be valid, else its address.
    CallerId identify(String secret, CallerId address);
  }

  private record Running(Server server, RequestGate gate, Router router) implements ServerState {
    @Override
    public boolean isServing() {
      return gate.isOpen() && !gate.isDiverting();
    }

    @Override
    public Duration lastContact() {
      return server.replica().contact().last();
    }

    @Override
    public boolean isCutOff() {
      return server.replica().contact().isLeaderless() && router.othersHaveMajority();
    }

    @Override
    public CallerId identify(String secret, CallerId address) {
      Caller caller = server.gateway().immediateCaller(secret, QueryOptions.STALE);
      return caller == null ? address : caller.from(address).id();
    }
  }

  /// @param agent a server
  /// @param read reads the changes of a service, as `ConsulMethods` describes it
  /// @param peering answers the read behind the methods of cluster peering
  public Subscriptions(Agent agent, RpcHandler read, RpcHandler peering) {
    this(
        read,
        peering,
        new Running(agent.server().orElseThrow(), agent.rpc().gate(), agent.router()),
        MAX_LEADERLESS,
        MemoryPlan.PROCESS.openRequests());
  }

  /// @param maxLeaderless how long a server without a leader keeps its agents
  /// @param streams counts the memory of the subscriptions
  public Subscriptions(
      RpcHandler read,
      RpcHandler peering,
      ServerState server,
      Duration maxLeaderless,
      Account streams) {
    feeds = new Feeds(read, streams);
    this.peering = peering;
    this.server = server;
    this.maxLeaderless = maxLeaderless;
    this.streams = streams;
  }

  /// Appends the handlers of HTTP/2 to a connection whose next bytes are the client's preface. They
  /// have their own timeouts. Call it on the connection's event loop.
  public void serve(ChannelPipeline pipeline, RpcPeer peer) {
    if (!server.isServing()) {
      var _ = pipeline.close();
      return;
    }
    new GrpcConnection(server, maxLeaderless)
        .serve(pipeline, channel -> new MethodSelector(channel, peer));
  }

  /// Replaces itself by the handler of the method that the first frame of a stream names.
  ///
  /// Threading: the connection's event loop.
  private final class MethodSelector extends ChannelInboundHandlerAdapter {
    private final Http2StreamChannel channel;
    private final RpcPeer peer;

    MethodSelector(Http2StreamChannel channel, RpcPeer peer) {
      this.channel = channel;
      this.peer = peer;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      context
          .pipeline()
          .replace(
              this,
              null,
              frame instanceof Http2HeadersFrame head
                      && PeeringStream.isMethod(head.headers().path())
                  ? new PeeringStream(channel, head.headers(), peering, peer, streams, server)
                  : new SubscriptionStream(channel, feeds, peer, streams, server));
      context.fireChannelRead(frame);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      GrpcConnection.log(channel, cause);
      var _ = channel.close();
    }
  }
}
