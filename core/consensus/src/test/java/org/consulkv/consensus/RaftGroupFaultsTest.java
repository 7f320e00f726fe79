package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consulkv.consensus.FaultyGroup.Server;
import org.consulkv.consensus.FaultyNetwork.Quality;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Runs a whole Raft group under load through a sequence of faults. The seed chooses the faults;
/// threads and time are real, so a run does not repeat exactly.
@ProcessTier
class RaftGroupFaultsTest {
  /// The deadline of each step of healing, which takes seconds even on a busy machine.
  private static final Duration HEALING = Duration.ofMinutes(2);

  private enum Fault {
    ISOLATE_LEADER,
    LEADER_RECEIVES_NOTHING,
    SPLIT,
    STOP_LEADER,
    STOP_ANY,
    RESTART_ALL,
    TRANSFER_LEADERSHIP,
    CHANGE_MEMBERS
  }

  @TempDir Path directory;

  @SeededTest(runs = 1)
  void threeServersKeepTheInvariantsAndHeal(Gen gen, TestInfo run) throws IOException {
    run(3, gen, run.getDisplayName());
  }

  @SeededTest(runs = 1)
  void fiveServersKeepTheInvariantsAndHeal(Gen gen, TestInfo run) throws IOException {
    run(5, gen, run.getDisplayName());
  }

  private void run(int servers, Gen gen, String seed) throws IOException {
    var group = new FaultyGroup(seed, directory, servers, gen.number());
    try (group) {
      heal(group);
      group.startClients();
      for (Fault fault : faults(gen)) {
        group.runUntilProgress();
        degrade(group, gen);
        group.run(100 + gen.below(200));
        inject(fault, group, gen);
        group.run(200 + gen.below(1200));
        if (!gen.onceIn(4)) { // otherwise the next fault comes on top
          group.note("reconnect and start all");
          group.network().setCut((_, _) -> false);
          group.startServers();
        }
      }
      group.stopClients();
      heal(group);
    }
    group.throwViolation();
    System.out.println(group);
  }

  /// Every fault in a random order. The second change of members reverts the first.
  private static List<Fault> faults(Gen gen) {
    var faults = new ArrayList<>(List.of(Fault.values()));
    faults.addAll(List.of(Fault.CHANGE_MEMBERS, gen.oneOf(Fault.values())));
    Collections.shuffle(faults, new Random(gen.number()));
    return faults;
  }

  private static void degrade(FaultyGroup group, Gen gen) {
    var quality =
        new Quality(
            gen.oneOf(2, 10, 50),
            gen.oneOf(0.0, 0.01, 0.03),
            gen.oneOf(0.02, 0.2),
            gen.oneOf(0.0, 0.01, 0.05),
            gen.oneOf(0.0, 0.02, 0.1));
    List<Integer> disks = group.ids().stream().map(_ -> gen.oneOf(0, 5, 30, 200)).toList();
    group.note(quality + " syncMillis=" + disks);
    group.network().setQuality(quality);
    for (int i = 0; i < disks.size(); i++) {
      group.setSyncMillis(group.ids().get(i), disks.get(i));
    }
  }

  /// Draws the same numbers whichever server leads, so that a seed always gives the same faults.
  private static void inject(Fault fault, FaultyGroup group, Gen gen) throws IOException {
    String any = gen.oneOf(group.ids());
    Set<String> side = group.ids().stream().filter(_ -> gen.onceIn(2)).collect(Collectors.toSet());
    boolean remove = gen.onceIn(2);
    String leader = group.leaders().stream().map(Server::id).findFirst().orElse(any);
    group.note(fault + " leader=" + leader + " any=" + any + " side=" + side + " remove=" + remove);
    FaultyNetwork network = group.network();
    switch (fault) {
      case ISOLATE_LEADER -> network.setCut((from, to) -> from.equals(leader) || to.equals(leader));
      case LEADER_RECEIVES_NOTHING -> network.setCut((_, to) -> to.equals(leader));
      case SPLIT -> network.setCut((from, to) -> side.contains(from) != side.contains(to));
      case STOP_LEADER -> group.stop(leader);
      case STOP_ANY -> group.stop(any);
      case RESTART_ALL -> {
        group.ids().forEach(network::disconnect);
        group.ids().forEach(group::stop);
        group.startServers();
      }
      case TRANSFER_LEADERSHIP -> onLeaders(group, members -> members.transferLeadership(any));
      case CHANGE_MEMBERS -> group.leaders().forEach(l -> changeMembers(group, l, any, remove));
    }
  }

  /// A request may fail or never end while there are faults; the invariants hold either way.
  private static void onLeaders(
      FaultyGroup group, Function<LogMembership, CompletableFuture<Void>> request) {
    for (Server leader : group.leaders()) {
      var _ = request.apply(leader.log().membership());
    }
  }

  /// Makes the missing server a voter, or else takes the vote of one.
  private static void changeMembers(FaultyGroup group, Server leader, String id, boolean remove) {
    LogMembership members = leader.log().membership();
    List<String> missing = withoutVote(group, leader);
    if (!missing.isEmpty()) {
      var _ = members.put(FaultyGroup.peer(missing.getFirst(), true));
    } else {
      var _ = remove ? members.remove(id) : members.put(FaultyGroup.peer(id, false));
    }
  }

  private static List<String> withoutVote(FaultyGroup group, Server leader) {
    List<String> voters =
        leader.log().status().peers().stream().filter(Peer::voter).map(Peer::id).toList();
    return group.ids().stream().filter(id -> !voters.contains(id)).toList();
  }

  /// Ends all faults. The final reads show that every server has every acknowledged write.
  private static void heal(FaultyGroup group) throws IOException {
    group.note("heal");
    group.network().setQuality(Quality.PERFECT);
    group.network().setCut((_, _) -> false);
    group.ids().forEach(id -> group.setSyncMillis(id, 0));
    group.startServers();
    await(
        group,
        "a leader with all servers as voters to accept a write",
        () -> group.leaders().stream().anyMatch(leader -> isComplete(group, leader)));
    for (Server server : group.running()) {
      await(group, "a read on " + server.id(), () -> succeeds(group.read(server)));
    }
  }

  private static boolean isComplete(FaultyGroup group, Server leader) {
    if (!succeeds(group.write(leader))) {
      return false;
    }
    List<String> missing = withoutVote(group, leader);
    for (String id : missing) {
      var added = leader.log().membership().put(FaultyGroup.peer(id, true));
      var _ = succeeds(added.handle((_, failure) -> failure == null));
    }
    return missing.isEmpty();
  }

  private static boolean succeeds(CompletableFuture<Boolean> call) {
    return call.copy().completeOnTimeout(false, 10, SECONDS).join();
  }

  private static void await(FaultyGroup group, String what, BooleanSupplier condition) {
    Await.until(
        HEALING,
        () -> {
          group.throwViolation();
          return condition.getAsBoolean();
        },
        () -> "waiting for " + what + "\n" + group.statuses() + "\n" + group.report());
  }
}
