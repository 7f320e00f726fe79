package org.consulkv.faults;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Change;
import org.consulkv.faults.cluster.ClientAgent;
import org.consulkv.faults.cluster.Fault;

/// Number and duration of the faults in this run. The default is the short form, which `tests/run
/// faults` runs; `-Dfaults=long` selects the long form. Other system properties, described in
/// `docs/internals/faults.md`, change single values.
///
/// @param failovers how often a leader is lost to measure the time until writes succeed
/// @param losses the ways in which the leader is lost
/// @param restarts how often all servers are restarted, one after the other
/// @param faultFrom minimum duration of a fault
/// @param faultTo maximum duration of a fault
/// @param membershipFaults faults while the members of a cluster change
/// @param clientAgents the client agents of a cluster
/// @param restartAgents the client agents for rolling restarts, each with a cluster of its own
record TestScale(
    int kills,
    int watchers,
    int failovers,
    List<Fault> losses,
    int restarts,
    Duration faultFrom,
    Duration faultTo,
    List<FaultSequence> faultSequences,
    List<MembershipFault> membershipFaults,
    List<ClientAgent> clientAgents,
    List<ClientAgent> restartAgents,
    long seed) {
  private static final TestScale SHORT_FORM =
      new TestScale(
          5,
          150,
          3,
          List.of(Fault.LEADER_KILLED),
          1,
          Duration.ofSeconds(2),
          Duration.ofSeconds(3),
          List.of(
              new FaultSequence(
                  3,
                  List.of(
                      Fault.LEADER_KILLED,
                      Fault.LEADER_CUT_OFF,
                      Fault.LEADER_DEAF,
                      Fault.LEADER_STOPPED,
                      Fault.RING,
                      Fault.LOSS,
                      Fault.ALL_KILLED),
                  false)),
          List.of(new MembershipFault(1, 3, Change.JOIN, Fault.LEADER_KILLED)),
          List.of(ClientAgent.CONSUL),
          List.of(ClientAgent.OWN),
          1);
  private static final TestScale LONG_FORM =
      new TestScale(
          50,
          1_000,
          15,
          List.of(
              Fault.LEADER_KILLED, Fault.LEADER_DEAF, Fault.LEADER_CUT_OFF, Fault.LEADER_STOPPED),
          5,
          Duration.ofSeconds(5),
          Duration.ofSeconds(20),
          everyFaultSequence(),
          everyMembershipFault(),
          List.of(ClientAgent.values()),
          List.of(ClientAgent.values()),
          1);

  /// Faults that are injected into one cluster, one after the other.
  ///
  /// @param shortLogs whether the log is so short that a server that was away needs a snapshot
  record FaultSequence(int servers, List<Fault> faults, boolean shortLogs) {}

  /// A change of the members of a cluster during a fault.
  ///
  /// @param number seed of the timing
  record MembershipFault(int number, int servers, Change change, Fault fault) {}

  static boolean isLong() {
    return "long".equals(System.getProperty("faults"));
  }

  static TestScale ofThisRun() {
    TestScale base = isLong() ? LONG_FORM : SHORT_FORM;
    String sequence = System.getProperty("faults.sequence", "");
    String change = System.getProperty("faults.change", "");
    Long seconds = Long.getLong("faults.seconds");
    String agents = System.getProperty("faults.agent", "");
    return new TestScale(
        Integer.getInteger("faults.kills", base.kills()),
        base.watchers(),
        Integer.getInteger("faults.failovers", base.failovers()),
        base.losses(),
        Integer.getInteger("faults.restarts", base.restarts()),
        seconds == null ? base.faultFrom() : Duration.ofSeconds(seconds),
        seconds == null ? base.faultTo() : Duration.ofSeconds(seconds + 1),
        sequence.isEmpty() ? base.faultSequences() : List.of(named(sequence)),
        change.isEmpty() ? base.membershipFaults() : times(3, changeNamed(change)),
        agents.isEmpty() ? base.clientAgents() : agentsNamed(agents),
        agents.isEmpty() ? base.restartAgents() : agentsNamed(agents),
        Long.getLong("faults.seed", base.seed()));
  }

  private static List<ClientAgent> agentsNamed(String kinds) {
    return kinds.equals("none")
        ? List.of()
        : Stream.of(kinds.toUpperCase(Locale.ROOT).split(",", -1))
            .map(ClientAgent::valueOf)
            .toList();
  }

  private static FaultSequence named(String faults) {
    return new FaultSequence(
        Integer.getInteger("faults.servers", 3),
        Stream.of(faults.split(",", -1)).map(Fault::valueOf).toList(),
        Boolean.getBoolean("faults.short_logs"));
  }

  private static MembershipFault changeNamed(String changeAndFault) {
    String[] names = changeAndFault.split(",", 2);
    return new MembershipFault(
        1,
        Integer.getInteger("faults.servers", 3),
        Change.valueOf(names[0]),
        Fault.valueOf(names[1]));
  }

  /// The same change and fault with different timing.
  private static List<MembershipFault> times(int times, MembershipFault of) {
    return IntStream.rangeClosed(1, times)
        .mapToObj(number -> new MembershipFault(number, of.servers(), of.change(), of.fault()))
        .toList();
  }

  /// All changes have enough servers for a majority during the fault, except where the leader is
  /// killed after a follower; it is restarted then.
  private static List<MembershipFault> everyMembershipFault() {
    return Stream.of(
            new MembershipFault(1, 3, Change.JOIN, Fault.LEADER_KILLED),
            new MembershipFault(1, 3, Change.JOIN, Fault.LEADER_CUT_OFF),
            new MembershipFault(1, 3, Change.JOIN, Fault.LEADER_STOPPED),
            new MembershipFault(1, 3, Change.JOIN, Fault.LOSS),
            new MembershipFault(1, 3, Change.JOIN_INTERRUPTED, Fault.DELAY),
            new MembershipFault(1, 3, Change.JOIN_INTERRUPTED, Fault.LEADER_KILLED),
            new MembershipFault(1, 3, Change.LEAVE, Fault.LOSS),
            new MembershipFault(1, 4, Change.LEAVE, Fault.FOLLOWER_STOPPED),
            new MembershipFault(1, 3, Change.REMOVE, Fault.LOSS),
            new MembershipFault(1, 5, Change.REMOVE, Fault.FOLLOWER_STOPPED),
            new MembershipFault(1, 3, Change.REPLACE, Fault.LOSS),
            new MembershipFault(1, 3, Change.REPLACE, Fault.LEADER_KILLED))
        .flatMap(membershipFault -> times(3, membershipFault).stream())
        .toList();
  }

  /// For three and for five servers: each fault three times in a cluster of its own, all faults one
  /// after the other, and with short logs those faults that keep a server away.
  private static List<FaultSequence> everyFaultSequence() {
    List<Fault> all = List.of(Fault.values());
    return IntStream.of(3, 5)
        .boxed()
        .flatMap(servers ->
            Stream.concat(
                all.stream()
                    .map(fault -> new FaultSequence(servers, List.of(fault, fault, fault), false)),
                Stream.of(
                    new FaultSequence(servers, all, false),
                    new FaultSequence(
                        servers,
                        List.of(
                            Fault.LEADER_KILLED,
                            Fault.FOLLOWER_KILLED,
                            Fault.LEADER_CUT_OFF,
                            Fault.FOLLOWER_CUT_OFF,
                            Fault.LEADER_STOPPED,
                            Fault.FOLLOWER_STOPPED,
                            Fault.LOSS,
                            Fault.ALL_KILLED),
                        true))))
        .toList();
  }
}
