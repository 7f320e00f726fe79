package org.consulkv.membership.pool;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.consulkv.base.release.Release;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.PoolEvent.IncomingQuery;
import org.consulkv.membership.MemberEvent;
import org.consulkv.membership.event.UserEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes events of the gossip pools to listeners, in the agent's own types.
///
/// Threading: thread-safe; listeners run on the gossip loop and must not block.
final class MemberEventPublisher {
  /// The event with which Consul's servers announce a new leader.
  static final String NEW_LEADER = "consul:new-leader";

  private final List<Consumer<MemberEvent>> memberListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<UserEvent>> eventListeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> nameLost = new CompletableFuture<>();
  private final List<Consumer<String>> unknownListeners = new CopyOnWriteArrayList<>();
  private final Map<String, Consumer<IncomingQuery>> queryListeners = new ConcurrentHashMap<>();
  private final List<Consumer<String>> leaderListeners = new CopyOnWriteArrayList<>();
  private final MemberEventLog log;

  MemberEventPublisher(MemberEventLog log) {
    this.log = log;
  }

  void onMember(Consumer<MemberEvent> listener) {
    memberListeners.add(listener);
  }

  void onEvent(Consumer<UserEvent> listener) {
    eventListeners.add(listener);
  }

  void onQuery(String name, Consumer<IncomingQuery> listener) {
    queryListeners.put(name, listener);
  }

  void onNewLeader(Consumer<String> listener) {
    leaderListeners.add(listener);
  }

  void onUnknownLeft(Consumer<String> listener) {
    unknownListeners.add(listener);
  }

  /// Completes when another member took this agent's name in any pool.
  CompletableFuture<Void> nameLost() {
    return nameLost;
  }

  void onPoolEvent(PoolEvent event, boolean inWan) {
    if (event instanceof PoolEvent.NameLost) {
      nameLost.complete(null);
    }
    Optional<MemberEvent> change = memberEvent(event);
    change.ifPresent(one -> log.log(one, inWan));
    if (event instanceof PoolEvent.Joined(var member)
        && MemberTags.isForeignServer(member.tags())) {
      log.foreignServer(Pool.toMember(member), inWan);
    }
    if (event instanceof PoolEvent.Joined(var member) && MemberTags.runsOldRelease(member.tags())) {
      log.agentOfOldRelease(Pool.toMember(member));
    }
    if (!inWan) {
      if (event instanceof PoolEvent.UnknownLeft(var name)) {
        unknownListeners.forEach(listener -> listener.accept(name));
      }
      change.ifPresent(one -> memberListeners.forEach(listener -> listener.accept(one)));
      if (event instanceof PoolEvent.QueryReceived(var query)) {
        queryListeners.getOrDefault(query.name(), _ -> {}).accept(query);
      }
      if (event instanceof PoolEvent.User user) {
        if (user.name().equals(NEW_LEADER)) {
          log.newLeader(user.payload().toUtf8());
          leaderListeners.forEach(listener -> listener.accept(user.payload().toUtf8()));
        }
        UserEventCodec.decode(user).ifPresent(one -> eventListeners.forEach(it -> it.accept(one)));
      }
    }
  }

  private static Optional<MemberEvent> memberEvent(PoolEvent event) {
    return switch (event) {
      case PoolEvent.Joined(var member) -> event(MemberEvent.Kind.JOINED, member);
      case PoolEvent.Left(var member) -> event(MemberEvent.Kind.LEFT, member);
      case PoolEvent.Failed(var member) -> event(MemberEvent.Kind.FAILED, member);
      case PoolEvent.Updated(var member) -> event(MemberEvent.Kind.UPDATED, member);
      case PoolEvent.Reaped(var member) -> event(MemberEvent.Kind.REAPED, member);
      case PoolEvent.User _,
          PoolEvent.QueryReceived _,
          PoolEvent.NameLost _,
          PoolEvent.UnknownLeft _ ->
          Optional.empty();
    };
  }

  private static Optional<MemberEvent> event(MemberEvent.Kind kind, Member member) {
    return Optional.of(new MemberEvent(kind, Pool.toMember(member)));
  }

  /// Logs changes of members with Consul's messages.
  static final class MemberEventLog {
    private final Logger agent;
    private final Logger lan;
    private final Logger wan;

    MemberEventLog(boolean server) {
      agent = LoggerFactory.getLogger(server ? "agent.server" : "agent.client");
      lan = LoggerFactory.getLogger(server ? "agent.server.serf.lan" : "agent.client.serf.lan");
      wan = LoggerFactory.getLogger("agent.server.serf.wan");
    }

    /// @param name the name of the leader's node
    void newLeader(String name) {
      agent.atInfo().addKeyValue("payload", name).log("New leader elected");
    }

    void foreignServer(org.consulkv.membership.Member member, boolean inWan) {
      agent
          .atWarn()
          .addKeyValue("server", member.name())
          .addKeyValue("address", member.address())
          .addKeyValue("pool", inWan ? "WAN" : "LAN")
          .log(
              "ignoring a Consul server, which uses another protocol; check the addresses to join,"
                  + " unless you migrate from it");
    }

    void agentOfOldRelease(org.consulkv.membership.Member member) {
      agent
          .atWarn()
          .addKeyValue("node", member.name())
          .addKeyValue("address", member.address())
          .log(Release.REFUSAL_OF_OLD_RELEASE);
    }

    void log(MemberEvent event, boolean inWan) {
      Logger log = inWan ? wan : lan;
      var member = event.member();
      switch (event.kind()) {
        case JOINED -> log.info("serf: EventMemberJoin: {} {}", member.name(), member.address());
        case LEFT -> log.info("serf: EventMemberLeave: {} {}", member.name(), member.address());
        case FAILED -> log.info("serf: EventMemberFailed: {} {}", member.name(), member.address());
        case UPDATED -> log.info("serf: EventMemberUpdate: {}", member.name());
        case REAPED -> log.info("serf: EventMemberReap: {}", member.name());
      }
    }
  }
}
