package org.consulkv.runtime.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.AgentConfig;
import org.consulkv.membership.Member;
import org.consulkv.membership.MemberEvent;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.MemberTags;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.Timers;
import org.consulkv.runtime.self.NodeRegistration;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.ServerPart;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.FailureGossip;
import org.jspecify.annotations.Nullable;

/// The members of the LAN pool, for the tasks of the leader. Gossip describes client agents, and
/// [VerifiedServers] describes servers.
///
/// Threading: thread-safe.
final class LanMembers implements ClusterMembers {
  private static final int MIN_REAPED = 1024;
  private static final int ALIVE = 1;
  private static final int LEAVING = 2;
  private static final int LEFT = 3;

  private final ClusterMembership cluster;
  private final ServerDirectory servers;
  private final AgentConfig config;
  private final Map<String, String> taggedAddresses;
  private final Supplier<Map<String, String>> meta;
  private final Timers timers;
  private final Member self;

  /// A full pool can replace all its members at once, and their nodes must not stay in the catalog.
  /// Guarded by `reaped`.
  private int maxReaped = MIN_REAPED;

  /// The latest members that the pool removed since this agent started.
  private final Map<String, ClusterMember> reaped =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, ClusterMember> eldest) {
          return size() > maxReaped;
        }
      };

  /// @param meta of this node; it may change
  LanMembers(
      ClusterMembership cluster,
      ServerDirectory servers,
      AgentConfig config,
      Supplier<Map<String, String>> meta,
      Timers timers) {
    this.cluster = cluster;
    this.servers = servers;
    this.config = config;
    this.meta = meta;
    this.timers = timers;
    self = cluster.self();
    taggedAddresses = NodeRegistration.taggedAddresses(config);
    cluster.onMember(this::memberChanged);
  }

  private void memberChanged(MemberEvent event) {
    synchronized (reaped) {
      if (event.kind() == MemberEvent.Kind.REAPED) {
        ClusterMember last = member(event.member());
        boolean expired = last.status() == Status.FAILED && last.server().isEmpty();
        reaped.put(last.name(), last.with(expired ? Status.EXPIRED : Status.REAPED));
      } else {
        reaped.remove(event.member().name());
      }
    }
  }

  @Override
  public List<ClusterMember> members() {
    List<Member> pool = cluster.members(false);
    Map<String, ClusterMember> byName = new LinkedHashMap<>();
    synchronized (reaped) {
      maxReaped = Math.max(MIN_REAPED, pool.size());
      byName.putAll(reaped);
    }
    for (Member member : pool) {
      byName.put(member.name(), member(member));
    }
    List<ClusterMember> verified =
        servers.servers().stream()
            .map(server -> member(server, byName.get(server.name())))
            .toList();
    List<ClusterMember> members = new ArrayList<>(verified);
    for (ClusterMember member : byName.values()) {
      if (isSelf(member)
          ? verified.stream().noneMatch(this::isSelf)
          : isCredible(member, verified)) {
        members.add(member.status() == Status.FAILED ? withoutServerPart(member) : member);
      }
    }
    return members;
  }

  private boolean isSelf(ClusterMember member) {
    return member.name().equals(config.node().name());
  }

  /// Whether gossip about a member is trusted. It is not if the member claims to be a running
  /// server, or has the name or the id of one. A server that is gone can return as a client agent.
  private static boolean isCredible(ClusterMember member, List<ClusterMember> verified) {
    if (member.server().isPresent() && isRunning(member)) {
      return false;
    }
    return verified.stream()
        .filter(server -> isRunning(server) || !isRunning(member))
        .noneMatch(server ->
            FoldedName.same(server.name(), member.name())
                || FoldedName.same(server.id(), member.id()));
  }

  private static boolean isRunning(ClusterMember member) {
    return member.status() == Status.ALIVE || member.status() == Status.LEAVING;
  }

  private static ClusterMember withoutServerPart(ClusterMember member) {
    return new ClusterMember(
        member.name(),
        member.id(),
        member.address(),
        null,
        null,
        member.status(),
        Optional.empty(),
        member.reconnectTimeout());
  }

  @Override
  public void onChange(Runnable listener) {
    onChange(_ -> true, listener);
  }

  @Override
  public void onServerChange(Runnable listener) {
    onChange(member -> MemberTags.isServer(member.tags()), listener);
  }

  /// The listener runs once for a burst of changes, and not on the gossip loop.
  private void onChange(Predicate<Member> relevant, Runnable listener) {
    AtomicBoolean due = new AtomicBoolean();
    Runnable soon =
        () -> {
          if (!due.getAndSet(true)) {
            timers.after(
                Duration.ZERO,
                () -> {
                  due.set(false);
                  listener.run();
                });
          }
        };
    cluster.onMember(event -> {
      if (relevant.test(event.member())) {
        soon.run();
      }
    });
    servers.onChange(soon);
  }

  @Override
  public void onUnknownLeft(Consumer<String> listener) {
    cluster.onUnknownLeft(listener);
  }

  @Override
  public FailureGossip failures() {
    return cluster.failures();
  }

  @Override
  public Duration reconnectTimeout() {
    return config.gossip().lan().reconnectTimeout();
  }

  private ClusterMember member(Member member) {
    return member(member.name(), member.address(), member.tags(), status(member.status()), 0);
  }

  /// Calls to the server decide whether it is alive; gossip only distinguishes failed from left.
  private ClusterMember member(ServerInfo server, @Nullable ClusterMember inPool) {
    Status claimed =
        inPool != null && inPool.id().equals(server.id()) ? inPool.status() : Status.FAILED;
    Status status = server.alive() ? Status.ALIVE : Status.FAILED;
    boolean agrees = claimed == Status.LEAVING || (!server.alive() && claimed != Status.ALIVE);
    return member(
        server.name(),
        AddressFormat.ip(server.address().getAddress()),
        server.tags(),
        agrees ? claimed : status,
        server.expect());
  }

  private ClusterMember member(
      String name, String address, Map<String, String> tags, Status status, int expect) {
    boolean isSelf = name.equals(config.node().name());
    return new ClusterMember(
        name,
        tags.getOrDefault("id", ""),
        address,
        isSelf ? taggedAddresses : null,
        isSelf ? meta.get() : null,
        status,
        server(address, tags, expect),
        MemberTags.reconnectTimeout(tags).orElse(Duration.ZERO));
  }

  private static Status status(int code) {
    return switch (code) {
      case ALIVE -> Status.ALIVE;
      case LEAVING -> Status.LEAVING;
      case LEFT -> Status.LEFT;
      default -> Status.FAILED;
    };
  }

  /// All servers have the same versions of the gossip protocol.
  private Optional<ServerPart> server(String address, Map<String, String> tags, int expect) {
    int port = MemberTags.number(tags.get("port"));
    if (!MemberTags.isServer(tags) || port <= 0) {
      return Optional.empty();
    }
    boolean replica = tags.containsKey("read_replica") || tags.containsKey("nonvoter");
    String version = version(tags.getOrDefault("build", ""));
    return Optional.of(
        new ServerPart(
            AddressFormat.hostPort(address, port),
            port,
            !replica,
            expect,
            version,
            Map.of(
                "non_voter", Boolean.toString(replica),
                "raft_version", tags.getOrDefault("raft_vsn", ""),
                "read_replica", Boolean.toString(replica),
                "serf_protocol_current", Integer.toString(self.protocolCurrent()),
                "serf_protocol_max", Integer.toString(self.protocolMax()),
                "serf_protocol_min", Integer.toString(self.protocolMin()),
                "version", version),
            MemberTags.stateVersion(tags)));
  }

  private static String version(String build) {
    int colon = build.indexOf(':');
    return colon < 0 ? build : build.substring(0, colon);
  }
}
