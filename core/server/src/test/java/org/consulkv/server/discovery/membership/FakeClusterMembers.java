package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.ServerPart;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// A pool that says what the test wants.
public final class FakeClusterMembers implements ClusterMembers {
  private final Map<String, ClusterMember> members = new LinkedHashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private final List<Runnable> serverListeners = new ArrayList<>();

  /// The number of members in all lists that were returned.
  long listed;

  Duration reconnectTimeout = Duration.ofDays(3);
  Consumer<String> unknownLeft = _ -> {};

  @Override
  public List<ClusterMember> members() {
    listed += members.size();
    return List.copyOf(members.values());
  }

  @Override
  public Duration reconnectTimeout() {
    return reconnectTimeout;
  }

  @Override
  public void onUnknownLeft(Consumer<String> listener) {
    unknownLeft = listener;
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void onServerChange(Runnable listener) {
    serverListeners.add(listener);
  }

  /// Puts a member in, or in the place of the one with its name.
  public void put(ClusterMember member) {
    changed(members.put(member.name(), member), member);
  }

  public void is(String name, Status status) {
    ClusterMember member = members.get(name);
    if (member != null) {
      put(member.with(status));
    }
  }

  /// The pool knows nothing of it any more.
  public void forget(String name) {
    changed(members.remove(name), null);
  }

  private void changed(@Nullable ClusterMember before, @Nullable ClusterMember after) {
    if (Stream.of(before, after)
        .anyMatch(member -> member != null && member.server().isPresent())) {
      serverListeners.forEach(Runnable::run);
    }
    listeners.forEach(Runnable::run);
  }

  /// A client agent.
  public static ClusterMember client(String name, String id, String address) {
    return new ClusterMember(name, id, address, null, null, Status.ALIVE, Optional.empty());
  }

  /// A server with a vote that supports the state versions up to this one.
  public static ClusterMember supporting(String name, int stateVersion) {
    var part = new ServerPart(name + ":8300", 8300, true, 0, "", Map.of(), stateVersion);
    return new ClusterMember(name, name, "10.0.0.1", null, null, Status.ALIVE, Optional.of(part));
  }

  /// A server with a vote whose id is its name.
  public static ClusterMember server(String name, int expect) {
    return server(name, expect, true);
  }

  public static ClusterMember server(String name, int expect, boolean voter) {
    ServerPart part =
        new ServerPart(
            name + ":8300",
            8300,
            voter,
            expect,
            "1.10.12",
            Map.of("version", "1.10.12"),
            StateVersion.latest());
    return new ClusterMember(name, name, "10.0.0.1", null, null, Status.ALIVE, Optional.of(part));
  }
}
