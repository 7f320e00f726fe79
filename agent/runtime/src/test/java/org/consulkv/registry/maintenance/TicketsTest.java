package org.consulkv.registry.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.catalog.Maintenance.Change;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class TicketsTest {
  private static final Change CHANGE = new Change("n", "", "", true, "disks");

  private final VirtualTime time = new VirtualTime();
  private final List<String> sent = new ArrayList<>();
  private final Tickets tickets =
      new Tickets(
          (node, ticket) -> node.equals("n") && sent.add(ticket), time, new SeededRandomSource(1));

  private List<Change> redeem(String node, boolean done) {
    return tickets.redeem(new Maintenance.Redeem(node, sent.getLast(), done, "", false));
  }

  private static String failure(CompletableFuture<Void> result) {
    var error = (ApiException) result.exceptionNow();
    return error.kind() + " " + error.getMessage();
  }

  @Test
  void onlyItsNodeRedeemsATicketAndOnlyOnce() {
    CompletableFuture<Void> result = tickets.issue(CHANGE);
    assertThat(redeem("other", false)).isEmpty();
    assertThat(redeem("n", true)).as("a result before the change was fetched").isEmpty();
    assertThat(redeem("n", false)).containsExactly(CHANGE);
    assertThat(redeem("n", false)).isEmpty();
    assertThat(redeem("other", true)).isEmpty();
    assertThat(result).isNotDone();
    assertThat(redeem("n", true)).isEmpty();
    assertThat(result).isCompleted();
  }

  @Test
  void anExpiredTicketChangesNothing() {
    CompletableFuture<Void> result = tickets.issue(CHANGE);
    time.advance(Tickets.TIMEOUT);
    assertThat(failure(result)).startsWith("UNREACHABLE").endsWith("is unchanged");
    assertThat(redeem("n", false)).isEmpty();
  }

  @Test
  void theOutcomeIsUnknownIfTheAgentDoesNotConfirm() {
    CompletableFuture<Void> result = tickets.issue(CHANGE);
    assertThat(redeem("n", false)).isNotEmpty();
    time.advance(Tickets.TIMEOUT);
    assertThat(failure(result)).startsWith("UNREACHABLE").contains("may have changed");
  }

  @Test
  void failsAtOnceForANodeThatIsNotAlive() {
    assertThat(failure(tickets.issue(new Change("dead", "", "", true, ""))))
        .startsWith("UNREACHABLE The agent of node \"dead\" is not running");
  }

  @Test
  void limitsTheChangesThatWait() {
    for (int i = 0; i < Tickets.MAX_OPEN; i++) {
      assertThat(tickets.issue(CHANGE)).isNotDone();
    }
    assertThat(failure(tickets.issue(CHANGE))).startsWith("OVERLOADED");
    time.advance(Tickets.TIMEOUT);
    assertThat(tickets.issue(CHANGE)).isNotDone();
  }
}
