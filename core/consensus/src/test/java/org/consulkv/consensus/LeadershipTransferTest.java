package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@IntegrationTier
class LeadershipTransferTest {
  private static final int TRANSFERS = 5;
  private static final int WRITERS = 8;

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestServers servers;

  private final AtomicBoolean writing = new AtomicBoolean(true);
  private final AtomicInteger written = new AtomicInteger();
  private final Queue<Reason> failures = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void open() throws IOException {
    servers = TestServers.startCluster(directory, "n0", "n1", "n2");
  }

  @AfterEach
  void close() {
    servers.close();
  }

  @Test
  void leavesNoWriteWithAnUnknownOutcome() throws InterruptedException {
    servers.leader();
    List<Thread> writers =
        IntStream.range(0, WRITERS)
            .mapToObj(writer -> Thread.ofVirtual().start(() -> write("w" + writer)))
            .toList();
    for (int i = 0; i < TRANSFERS; i++) {
      int before = written.get();
      Await.until(() -> written.get() > before + 100);
      // On a busy machine the others may take too long to elect a leader.
      TestServers.eventually(() -> servers.leader().log().membership().transferLeadership(""));
    }
    writing.set(false);
    for (Thread writer : writers) {
      writer.join();
    }
    assertThat(failures).containsOnly(Reason.NO_LEADER);
  }

  /// Writes wait during the transfer, so it must not take longer with more followers.
  @Test
  void triesAllFollowersWithinOneTimeout() throws IOException {
    var mayVote = new AtomicBoolean(true);
    List<RestartableLog> all = servers.all();
    all.forEach(servers::stop);
    for (RestartableLog server : all) {
      servers.restart(server.with(new VoteSwitch(mayVote::get)));
    }
    RestartableLog leader = servers.leader();
    leader.commit("a");
    mayVote.set(false);
    assertThat(leader.log().membership().transferLeadership("").orTimeout(30, SECONDS))
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withMessageContaining("1.500s");
  }

  /// Accepts all servers; they may vote while `votes` returns true.
  private record VoteSwitch(BooleanSupplier votes) implements RaftPeerFilter {
    @Override
    public Bytes identity() {
      return Bytes.EMPTY;
    }

    @Override
    public boolean accepts(Bytes other) {
      return true;
    }

    @Override
    public boolean mayVote() {
      return votes.getAsBoolean();
    }

    @Override
    public boolean isMember() {
      return true;
    }

    @Override
    public void refusedBy(String serverId) {}
  }

  private void write(String name) {
    for (int i = 0; writing.get(); i++) {
      Bytes command = Bytes.utf8(name + ":" + i);
      try {
        servers.leader().log().propose(command).orTimeout(30, SECONDS).join();
        written.incrementAndGet();
      } catch (CompletionException e) {
        failures.add(e.getCause() instanceof LogException known ? known.reason() : Reason.UNKNOWN);
      }
    }
  }
}
