package org.consulkv.consensus.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class EarlyElectionTest {
  private static final String LEADER = "leader";
  private static final long TERM = 7;

  /// The shortest election timeout.
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private final VirtualTime time = new VirtualTime();
  private final Map<String, Server> servers = new TreeMap<>();
  private final Set<String> voters = new HashSet<>(Set.of(LEADER));
  private final List<String> candidates = new ArrayList<>();
  private Supplier<Duration> delay = () -> Duration.ofMillis(1);
  private int polls;

  @Test
  void theFirstSurvivorStandsAfterOneRoundTrip() {
    add("a", "b").forEach(Server::noticeCrash);

    time.advance(Duration.ofMillis(2));
    assertThat(candidates).containsExactly("a");

    time.advance(TIMEOUT);
    assertThat(candidates).containsExactly("a");
    assertThat(time.pending()).isZero();
  }

  @Test
  void nobodyStandsWhileAnotherFollowerHasItsLeader() {
    add("a", "b").getFirst().noticeCrash();

    time.advance(TIMEOUT);

    assertThat(polls).isPositive();
    assertThat(candidates).isEmpty();
  }

  @Test
  void aMinorityOfFiveDoesNotStand() {
    add("a", "b", "c", "d").subList(0, 2).forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(candidates).isEmpty();
  }

  @Test
  void theCrashOfAFollowerStartsNoPoll() {
    add("a", "b", "c").forEach(server -> server.noticeCrashOf("c"));

    time.advance(TIMEOUT);

    assertThat(polls).isZero();
  }

  @Test
  void theLongerLogStands() {
    List<Server> all = add("a", "b");
    server("b").last = TermIndex.valueOf(TERM, 11);
    all.forEach(Server::noticeCrash);

    time.advance(Duration.ofMillis(20));

    assertThat(candidates).containsExactly("b");
  }

  @Test
  void aDegradedServerAgreesButDoesNotStand() {
    List<Server> all = add("a", "b");
    server("a").eligibility.abstain(true);
    all.forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(candidates).containsExactly("b");
  }

  @Test
  void theVoteOfAServerThatLostEntriesIsNotEnough() {
    List<Server> all = add("a", "b");
    server("b").eligibility.restore(TERM, 0);
    all.forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(polls).isPositive();
    assertThat(candidates).isEmpty();
  }

  @Test
  void aServerOfALaterTermDoesNotAgree() {
    List<Server> all = add("a", "b");
    server("b").term++;
    all.forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(candidates).isEmpty();
  }

  @Test
  void aRestartedServerThatKnowsNoLeaderYetAgrees() {
    List<Server> all = add("a", "b");
    server("a").leader = Optional.empty();
    all.forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(candidates).containsExactly("b");
  }

  @Test
  void aServerWithoutAVoteDoesNotStand() {
    List<Server> all = add("a", "b", "c");
    voters.remove("a");
    all.forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(candidates).containsExactly("b");
  }

  @Test
  void anAnswerFromAnotherServerAtTheAddressDoesNotCount() {
    add("a", "b", "c", "d");
    servers.put("c", server("b"));
    servers.remove("d");
    servers.values().forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(candidates).isEmpty();
  }

  @Test
  void aServerThatFollowsAnotherLeaderDoesNotAgree() {
    List<Server> all = add("a", "b");
    server("b").leader = Optional.of("other");
    all.forEach(Server::noticeCrash);

    time.advance(TIMEOUT);

    assertThat(polls).isPositive();
    assertThat(candidates).isEmpty();
  }

  /// Misses about one run in 30,000.
  @SeededTest(runs = 2)
  void oneOfTwoSurvivorsNearlyAlwaysStandsBeforeTheTimeoutAndItCanWin(Gen gen) {
    assertThat(percentEarly(gen, "a", "b")).isGreaterThanOrEqualTo(98);
  }

  /// Candidates with short logs can occupy voters until the timeout, in about one run of a hundred.
  @SeededTest(runs = 2)
  void oneOfFourSurvivorsNearlyAlwaysStandsBeforeTheTimeoutAndItCanWin(Gen gen) {
    assertThat(percentEarly(gen, "a", "b", "c", "d")).isGreaterThanOrEqualTo(88);
  }

  private static int percentEarly(Gen gen, String... survivors) {
    int early = 0;
    for (int run = 0; run < 100; run++) {
      early += new EarlyElectionTest().standsAfterACrash(gen, survivors) ? 1 : 0;
    }
    return early;
  }

  /// Returns whether a server stands before the timeout. Fails if two do, or one that cannot win.
  private boolean standsAfterACrash(Gen gen, String... survivors) {
    delay = () -> Duration.ofMillis(gen.below(13));
    List<Server> all = add(survivors);
    for (Server server : all) {
      server.last = TermIndex.valueOf(TERM, 10 + gen.below(3));
      time.after(Duration.ofMillis(gen.below(40)), server::noticeCrash);
    }

    time.advance(TIMEOUT);

    assertThat(candidates).hasSizeLessThanOrEqualTo(1);
    for (String candidate : candidates) {
      TermIndex last = server(candidate).last;
      assertThat(all.stream().filter(voter -> voter.last.compareTo(last) <= 0))
          .hasSizeGreaterThan(voters.size() / 2);
    }
    return !candidates.isEmpty();
  }

  private List<Server> add(String... ids) {
    for (String id : ids) {
      voters.add(id);
      servers.put(id, new Server(id));
    }
    return List.copyOf(servers.values());
  }

  private Server server(String id) {
    return Objects.requireNonNull(servers.get(id));
  }

  private CompletableFuture<Bytes> call(String id, String method, Bytes request, Duration unused) {
    polls++;
    Server to = servers.get(id);
    if (to == null) {
      return CompletableFuture.failedFuture(
          new RpcException(RpcException.Reason.UNREACHABLE, "no such server"));
    }
    var result = new CompletableFuture<Bytes>();
    time.after(
        delay.get(),
        () -> {
          Bytes answer = to.methods.handler(method).orElseThrow().answer(request).join();
          time.after(delay.get(), () -> result.complete(answer));
        });
    return result;
  }

  private final class Server implements EarlyElection.Voter {
    final String id;
    final RpcMethods methods = new RpcMethods();
    final Eligibility eligibility = new Eligibility();
    final Set<String> crashed = new HashSet<>();
    final EarlyElection election =
        new EarlyElection(
            () -> this, EarlyElectionTest.this::call, crashed::contains, eligibility, time, time);
    long term = TERM;
    TermIndex last = TermIndex.valueOf(TERM, 10);
    Optional<String> leader = Optional.of(LEADER);

    Server(String id) {
      this.id = id;
      election.registerMethods(methods);
    }

    void noticeCrash() {
      noticeCrashOf(LEADER);
    }

    void noticeCrashOf(String other) {
      crashed.add(other);
      election.crashNoticed();
    }

    /// The others learn of the new term when its request for votes arrives.
    @Override
    public CompletableFuture<Boolean> stand(String of, TermIndex with) {
      if (term != with.getTerm()) {
        return CompletableFuture.completedFuture(false);
      }
      candidates.add(id);
      enterNextTerm();
      servers.values().forEach(other -> time.after(delay.get(), other::enterNextTerm));
      return CompletableFuture.completedFuture(true);
    }

    private void enterNextTerm() {
      term = TERM + 1;
      leader = Optional.empty();
    }

    @Override
    public TermIndex lastEntry() {
      return last;
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public boolean leads() {
      return false;
    }

    @Override
    public Optional<String> leader() {
      return leader;
    }

    @Override
    public long commitIndex() {
      return 0;
    }

    @Override
    public List<Set<String>> voters() {
      return List.of(voters);
    }
  }
}
