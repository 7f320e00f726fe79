package org.consulkv.runtime;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import org.consulkv.cache.view.Views;
import org.consulkv.config.AgentConfig;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueues;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.membership.Member;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.membership.event.UserEvents;
import org.consulkv.membership.pool.KeyringOperations;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.routing.tls.NodeClaims;
import org.consulkv.runtime.diagnostics.ClusterLoad;
import org.consulkv.runtime.diagnostics.Diagnostics;
import org.consulkv.runtime.self.AgentSelf;
import org.consulkv.server.Server;
import org.consulkv.server.engine.permission.TokenSource;
import org.consulkv.telemetry.log.LogStream;
import org.consulkv.telemetry.metrics.Metrics;

/// A running agent, either a server or a client agent.
///
/// Threading: thread-safe.
public interface Agent extends AutoCloseable {
  /// The configuration in effect. A reload replaces the settings that can change at run time.
  AgentConfig config();

  /// This node's id, a UUID.
  String nodeId();

  Clock clock();

  RandomSource randomSource();

  ProcessResources resources();

  /// The server part of this agent; empty for a client agent.
  Optional<Server> server();

  /// The number of event loops for HTTP, and again for DNS. Each has its own buffers, so a client
  /// agent, which serves one machine, has only a few.
  default int eventLoops() {
    int processors = Runtime.getRuntime().availableProcessors();
    return server().isPresent() ? processors : Math.min(processors, 4);
  }

  /// Sends requests to other agents.
  Router router();

  /// Runs the operations that this agent starts by itself, here or on a server.
  Cluster cluster();

  /// The cache from which this agent answers reads without a server.
  Views views();

  /// Declares the remote operations of a front end, and restores the saved views of those that are
  /// cacheable.
  default void declare(List<RemoteOperation<?, ?>> operations) {
    cluster().add(operations);
  }

  /// The methods that this agent offers to other agents.
  RpcMethods rpc();

  /// Verifies the node names that callers of [#rpc] claim; empty for a client agent.
  default Optional<NodeClaims> claims() {
    return Optional.empty();
  }

  /// The tokens that this agent uses for its own calls.
  AgentTokens tokens();

  /// Resolves the tokens of callers.
  TokenSource tokenSource();

  /// Whether this server still lacks the tokens that `secure` creates in a new cluster.
  default boolean awaitsInitialTokens() {
    return false;
  }

  /// Presents the latest certificate of `auto_encrypt`; empty if this agent requests none.
  default Optional<KeyManager> autoCertificate() {
    return Optional.empty();
  }

  /// The TLS settings of calls between agents.
  AgentTls tls();

  /// The extensions that this agent was started with.
  List<Extension> extensions();

  /// @throws java.util.NoSuchElementException if this agent was started without that extension
  default <T extends Extension> T extension(Class<T> type) {
    return extensions().stream().filter(type::isInstance).map(type::cast).findAny().orElseThrow();
  }

  /// This agent's own services and checks.
  LocalState local();

  /// Registers and deregisters this agent's own services and checks.
  Registrations registrations();

  /// Completes when the changes of its services and checks so far are in the catalog, or writing
  /// them has failed.
  CompletableFuture<Void> synced();

  AgentSelf self();

  /// The members of the LAN or WAN pool.
  List<Member> members(boolean wan);

  /// The coordinates of the servers of all datacenters: this datacenter first, the others by
  /// distance.
  CompletableFuture<List<DatacenterCoordinates>> datacenters();

  /// Joins the pool of another agent. Blocks.
  ///
  /// @throws AgentException if the other agent cannot be joined
  void join(String address, boolean wan);

  /// Marks a failed member as left.
  ///
  /// @param prune whether to remove the member from the list at once
  /// @param token of the caller, with which a client agent looks for an unknown node in the catalog
  /// @throws AgentException if there is no such member
  void forceLeave(String node, boolean prune, boolean wan, String token);

  /// The user events that this node received, and a way to fire one.
  UserEvents events();

  /// Lists and changes the keys that encrypt gossip.
  KeyringOperations keyrings();

  /// Examines this agent and its servers.
  Diagnostics diagnostics();

  /// As [ClusterLoad#report].
  CompletableFuture<ClusterLoad.Report> callers(String token);

  Metrics metrics();

  LogStream logs();

  /// Reloads the configuration.
  ///
  /// @throws AgentException if the configuration is invalid; nothing changes then
  void reload();

  /// Leaves the cluster. Completes when the node has left; [#ended] completes afterwards. Of this
  /// and [#restart], the later one fails with the kind `CONFLICT`.
  CompletableFuture<Void> leave();

  /// Prepares a graceful restart: the agent does not leave, and its next process resumes with the
  /// statuses of its checks. [#ended] completes afterwards, with the status 1, so that a supervisor
  /// starts it again.
  ///
  /// @return completes within a few seconds; with the reason if the leader has not agreed to wait
  CompletableFuture<Optional<String>> restart();

  /// Completes with the exit status of the process when the agent must stop: 0 after it left the
  /// cluster, 1 after a fatal error.
  CompletableFuture<Integer> ended();

  /// Stops without leaving the cluster.
  @Override
  void close();

  /// The queues in which requests wait for their admission.
  default AdmissionQueues admission() {
    SortedMap<String, AdmissionQueue> queues = new TreeMap<>();
    queues.put("forwarded-writes", router().forwarding().writes());
    queues.put("forwarded-reads", router().forwarding().reads());
    server()
        .map(it -> it.gateway().admission())
        .ifPresent(own -> {
          queues.put("writes", own.writes());
          queues.put("reads", own.reads());
          queues.put("long-reads", own.longReads());
        });
    return new AdmissionQueues(queues);
  }
}
