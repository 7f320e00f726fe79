package org.consulkv.consensus.ratis;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.election.Eligibility;
import org.consulkv.consensus.peer.PeerReports;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcServer;

/// Raft messages between servers: the port that this server listens on, and its connections to the
/// others. Servers are called by node id; their addresses are looked up for every call.
///
/// Threading: thread-safe.
public final class RaftRpc implements AutoCloseable {
  private final RatisThreads threads = new RatisThreads();
  private final AddressBook addresses;
  private final RpcMethods methods;
  private final Runnable closePort;
  private final RpcClient connections;
  private final RaftPeerFilter peerFilter;
  private final RaftObserver observer;

  private final LastContact lastContact = new LastContact(new SystemClock());
  private final Eligibility eligibility = new Eligibility();
  private final PeerReports reports;
  private final Readers readers = new Readers(new SystemClock());

  /// Addresses from the configuration in the log, used for servers that the address book does not
  /// know; they may be outdated.
  private final Map<String, InetSocketAddress> configuredAddresses = new ConcurrentHashMap<>();

  /// @param closePort stops the calls of `methods`
  public RaftRpc(
      AddressBook addresses,
      RpcMethods methods,
      Runnable closePort,
      RpcClient connections,
      RaftPeerFilter peerFilter,
      RaftObserver observer) {
    this.addresses = addresses;
    this.methods = methods;
    this.closePort = closePort;
    this.connections = connections;
    this.peerFilter = peerFilter;
    this.observer = observer;
    this.reports =
        new PeerReports(methods, this::call, peerFilter, id -> addressOf(id).isPresent());
  }

  /// Binds the port and starts to listen.
  ///
  /// @throws IOException if the port is in use
  public static RaftRpc open(
      RatisLogConfig config, AddressBook addresses, RpcMethods methods, RaftPeerFilter peerFilter)
      throws IOException {
    RpcLimits limits = config.rpc();
    int message = RatisSettings.messageBytes(config.limits());
    if (message > limits.messageBytes()) {
      limits = limits.withMessageBytes(message);
    }
    RpcServer server = RpcServer.start(config.bind(), methods, config.tls(), limits);
    Duration maxWait = Duration.ofMillis(RatisLogConfig.electionMillis(config.raftMultiplier()));
    return new RaftRpc(
        addresses,
        methods,
        server::close,
        RpcConnections.start(
                "raft-rpc", config.tls(), limits.withTimeout(maxWait), addresses::isReachable)
            .from(new SourceAddress(config.bind().getAddress())),
        peerFilter,
        config.observer());
  }

  public RatisThreads threads() {
    return threads;
  }

  /// The methods that other agents can call on this server.
  public RpcMethods methods() {
    return methods;
  }

  public RaftPeerFilter peerFilter() {
    return peerFilter;
  }

  RaftObserver observer() {
    return observer;
  }

  public LastContact lastContact() {
    return lastContact;
  }

  public Eligibility eligibility() {
    return eligibility;
  }

  public Readers readers() {
    return readers;
  }

  public PeerReports reports() {
    return reports;
  }

  /// Records the address that the configuration in the log has for a server.
  public void addConfiguredAddress(String id, String address) {
    new Peer(id, address, true)
        .socketAddress()
        .ifPresent(known -> configuredAddresses.put(id, known));
  }

  /// Latest known address of a server.
  Optional<InetSocketAddress> addressOf(String id) {
    return addresses.addressOf(id).or(() -> Optional.ofNullable(configuredAddresses.get(id)));
  }

  /// The peer with its latest known address.
  public Peer withCurrentAddress(Peer peer) {
    return addresses
        .addressOf(peer.id())
        .map(address -> new Peer(peer.id(), AddressFormat.hostPort(address), peer.voter()))
        .orElse(peer);
  }

  public CompletableFuture<Bytes> call(String id, String method, Bytes request, Duration timeout) {
    if (!peerFilter.isMember()) {
      return CompletableFuture.failedFuture(
          new RpcException(Reason.UNREACHABLE, "the cluster was recovered without this server"));
    }
    Optional<InetSocketAddress> to = addressOf(id);
    if (to.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RpcException(Reason.UNREACHABLE, "no known address for server " + id));
    }
    CompletableFuture<Bytes> answer = connections.call(to.get(), method, request, timeout);
    var _ =
        answer.whenComplete((_, failure) -> {
          if (failure instanceof RpcException refused && refused.reason() == Reason.REFUSED) {
            peerFilter.refusedBy(id);
          }
        });
    return answer;
  }

  /// Calls a method with a long answer. Blocks.
  public InputStream exchange(String id, String method, Bytes request) throws IOException {
    InetSocketAddress to =
        addressOf(id).orElseThrow(() -> new IOException("no known address for server " + id));
    return connections.exchange(to, method, new ByteArrayInputStream(request.shared()));
  }

  @Override
  public void close() {
    connections.close();
    closePort.run();
  }
}
