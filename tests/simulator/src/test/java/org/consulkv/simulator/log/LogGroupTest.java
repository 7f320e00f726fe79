package org.consulkv.simulator.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.RandomSource;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// The safety of the model itself. A simulation that fails must be able to blame the product.
class LogGroupTest {
  @SeededTest(runs = 300)
  void keepsAcknowledgedCommandsAndHeals(Gen gen) {
    new Run(gen.number()).run();
  }

  @Test
  void repeatsTheEventsOfASeed() {
    assertThat(new Run(7).run()).isEqualTo(new Run(7).run()).isNotEqualTo(new Run(8).run());
  }

  @Test
  void reachesEveryRareSituation() {
    Set<LogEvent> reached = EnumSet.noneOf(LogEvent.class);
    for (int seed = 0; seed < 30; seed++) {
      var run = new Run(seed);
      run.run();
      reached.addAll(run.reached);
    }
    assertThat(reached).containsExactly(LogEvent.values());
  }

  @Test
  void needsFewMessagesWhenIdle() {
    var run = new Run(1);
    run.time.advance(Duration.ofSeconds(10));
    long before = run.messages;
    run.time.advance(Duration.ofSeconds(100));
    assertThat(run.messages - before).isLessThan(100L * 10 * run.ids.size());
  }

  /// One seed: commands and reads during random faults, and then a healed network.
  private static final class Run {
    final VirtualTime time = new VirtualTime();
    final RandomSource random;
    final List<String> ids;
    final LogGroup group;
    final Map<String, Server> running = new TreeMap<>();
    final Set<List<String>> cut = new HashSet<>();
    final List<String> trace = new ArrayList<>();
    final Set<LogEvent> reached = EnumSet.noneOf(LogEvent.class);
    final Map<String, Integer> acknowledged = new HashMap<>();
    final Set<String> refused = new HashSet<>();
    final List<List<String>> observed = new ArrayList<>();
    final Map<Long, String> leaders = new HashMap<>();
    final List<String> violations = new ArrayList<>();
    int acknowledgedLength;
    int lossPercent;
    long messages;

    record Server(SimulatedLog<Integer> log, Commands state) {}

    Run(long seed) {
      random = new SeededRandomSource(seed);
      ids = IntStream.rangeClosed(0, below(5)).mapToObj(i -> "n" + i).toList();
      var settings = new LogSettings(1, Duration.ofMillis(1 + below(30)), 2 + below(40), below(5));
      group =
          new LogGroup(
              settings,
              this::send,
              (server, event) -> {
                reached.add(event);
                trace.add(time.nanos() + " " + server + " " + event);
              });
      ids.forEach(this::start);
    }

    int below(int bound) {
      return (int) random.below(bound);
    }

    void send(String from, String to, Runnable delivery) {
      messages++;
      if (!cut.contains(List.of(from, to)) && below(100) >= lossPercent) {
        int longest = lossPercent > 0 && below(20) == 0 ? 3000 : 5;
        time.after(Duration.ofMillis(below(longest)), delivery);
      }
    }

    void start(String id) {
      if (!running.containsKey(id)) {
        var state = new Commands();
        List<Peer> members = ids.stream().map(it -> new Peer(it, it + ":1", true)).toList();
        running.put(id, new Server(group.start(id, members, state, time, time, random), state));
      }
    }

    List<String> run() {
      for (int step = 0; step < 600; step++) {
        if (below(15) == 0) {
          injectFault(ids.get(below(ids.size())));
        }
        for (Map.Entry<String, Server> server : running.entrySet()) {
          call(server.getKey(), server.getValue(), step);
        }
        time.advance(Duration.ofMillis(below(100)));
      }
      cut.clear();
      lossPercent = 0;
      ids.forEach(this::start);
      time.advance(Duration.ofSeconds(30));
      judge();
      return trace;
    }

    void injectFault(String id) {
      Optional<SimulatedLog<Integer>> log = Optional.ofNullable(running.get(id)).map(Server::log);
      Stream<LogMembership> everywhere = running.values().stream().map(it -> it.log().membership());
      switch (below(14)) {
        case 0 -> stop(id, SimulatedLog::kill);
        case 1 -> stop(id, SimulatedLog::cutPower);
        case 2 -> stop(id, SimulatedLog::close);
        case 3 -> ids.forEach(other -> cut.addAll(List.of(List.of(id, other), List.of(other, id))));
        case 4 -> cut.add(List.of(id, ids.get(below(ids.size()))));
        case 5 -> lossPercent = below(20);
        case 6 -> log.ifPresent(it -> it.stallApply(Duration.ofMillis(below(2000))));
        case 7 -> everywhere.forEach(it -> record(it.transferLeadership(below(2) == 0 ? id : "")));
        case 8 -> everywhere.forEach(it -> record(it.remove(id)));
        case 9, 10 ->
            everywhere.forEach(it -> record(it.put(new Peer(id, id + ":1", below(4) > 0))));
        case 11 -> cut.clear();
        default -> ids.forEach(this::start);
      }
    }

    void record(CompletableFuture<Void> change) {
      AsyncErrors.whenDone(change, (_, failure) -> trace.add("change: " + failure));
    }

    void stop(String id, Consumer<SimulatedLog<Integer>> how) {
      Server server = running.remove(id);
      if (server != null) {
        how.accept(server.log());
        observed.add(server.state().applied());
      }
    }

    void call(String id, Server server, int step) {
      if (server.log().leads()) {
        assertThat(leaders.computeIfAbsent(server.log().status().term(), _ -> id)).isEqualTo(id);
      }
      String command = id + "/" + step;
      AsyncErrors.whenDone(
          server.log().propose(Bytes.utf8(command)),
          (position, failure) -> {
            if (failure == null) {
              acknowledged.put(command, position);
              acknowledgedLength = Math.max(acknowledgedLength, position + 1);
            } else if (((LogException) AsyncErrors.cause(failure)).reason() != Reason.UNKNOWN) {
              refused.add(command);
            }
          });
      int needed = acknowledgedLength;
      AsyncErrors.whenDone(
          server.log().tryReadBarrier(),
          (isCurrent, failure) -> {
            if (failure == null && isCurrent && server.state().applied().size() < needed) {
              violations.add(id + " reads a stale state in step " + step);
            }
          });
    }

    void judge() {
      assertThat(violations).isEmpty();
      List<Server> leading = running.values().stream().filter(it -> it.log().leads()).toList();
      assertThat(leading).as("the leaders after healing; events: %s", trace).hasSize(1);
      List<String> commands = leading.getFirst().state().applied();
      assertThat(commands).doesNotHaveDuplicates().noneMatch(refused::contains);
      acknowledged.forEach((command, at) -> assertThat(commands.get(at)).isEqualTo(command));
      running.values().forEach(server -> observed.add(server.state().applied()));
      observed.forEach(state -> assertThat(state).isEqualTo(commands.subList(0, state.size())));
      for (Peer member : leading.getFirst().log().status().peers()) {
        assertThat(Objects.requireNonNull(running.get(member.id())).log().status().appliedIndex())
            .isEqualTo(group.committedEntries());
      }
      trace.addAll(commands);
    }
  }
}
