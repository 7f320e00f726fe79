package org.consulkv.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.consulkv.limits.caller.CallerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
  private static final long HEAP = 256L << 20;

  /// From 32 MiB to 64 GiB, in steps of a quarter.
  private static long[] heaps() {
    return LongStream.iterate(32L << 20, heap -> heap <= 64L << 30, heap -> heap + heap / 4)
        .toArray();
  }

  private static MemoryPlan plan(long heapBytes, int servers, int clients) {
    var plan = new MemoryPlan(heapBytes);
    for (int i = 0; i < servers + clients; i++) {
      var _ = plan.addAgent(i < servers);
    }
    return plan;
  }

  /// The shares of all agents, without the two that borrow.
  private static long fixedBytes(MemoryPlan plan, int servers, int clients) {
    long sum = 0;
    for (HeapShare share : HeapShare.values()) {
      int users = servers + (share.clientDivisor == 0 ? 0 : clients);
      if (share != HeapShare.OPEN_REQUESTS && share != HeapShare.REPLACED_ROWS) {
        sum +=
            plan.bytes(share) * (share.scope == HeapShare.Scope.AGENT ? users : Math.min(1, users));
      }
    }
    return sum;
  }

  private static void fillOpenRequests(MemoryPlan plan) {
    Account open = plan.openRequests();
    open.add(CallerId.SYSTEM, open.limitBytes());
  }

  @ParameterizedTest
  @CsvSource({"1,0,true", "1,0,false", "3,0,false", "2,20,true"})
  void theStateAndAllSharesFitIntoEveryHeap(int servers, int clients, boolean alone) {
    for (long heap : heaps()) {
      for (int percent = 0; percent <= 100; percent += 10) {
        MemoryPlan plan = plan(heap, servers, clients);
        long stored = plan.stateBytes(alone) * servers * percent / 100;
        var _ = plan.addState(() -> stored);
        fillOpenRequests(plan);
        long others = fixedBytes(plan, servers, clients) + plan.openRequests().usedBytes();

        long historyLoan = (plan.viewHistoryBytes() - plan.bytes(HeapShare.VIEW_HISTORY)) * servers;
        assertThat(others + stored + historyLoan + plan.replacedRowsBytes(heap)).isLessThan(heap);
        assertThat(others + plan.stateBytes(alone) * servers + plan.bytes(HeapShare.REPLACED_ROWS))
            .as("after the state has grown to its limit")
            .isLessThan(heap);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1", "300"})
  void clientAgentsLeaveASixthOfEveryHeap(int clients) {
    for (long heap : heaps()) {
      MemoryPlan plan = plan(heap, 0, clients);

      assertThat(fixedBytes(plan, 0, clients) + plan.openRequests().limitBytes())
          .isLessThan(heap - heap / 6);
    }
  }

  @Test
  void openRequestsReduceOnlyTheCapacityOfTheOnlyServer() {
    MemoryPlan plan = plan(1_200_000, 1, 0);
    assertThat(plan.stateBytes(true)).isEqualTo(720_000);

    fillOpenRequests(plan);

    assertThat(plan.stateBytes(true)).isEqualTo(520_000);
    assertThat(plan.stateBytes(false)).isEqualTo(480_000);
  }

  @Test
  void theViewHistoryBorrowsOnlyWhatTheStateLeaves() {
    MemoryPlan plan = plan(HEAP, 1, 0);
    Runnable remove = plan.addState(() -> plan.stateBytes(false));
    fillOpenRequests(plan);
    assertThat(plan.viewHistoryBytes()).isEqualTo(HEAP / 128 + HEAP / 32);

    remove.run();
    var _ = plan.addState(() -> plan.stateBytes(true));
    assertThat(plan.viewHistoryBytes()).isEqualTo(HEAP / 128);
  }

  @Test
  void anAgentThatStopsReturnsItsPartOnce() {
    MemoryPlan plan = plan(HEAP, 0, 2);
    Runnable stop = plan.addAgent(true);
    assertThat(plan.bytes(HeapShare.REGISTRATIONS)).isEqualTo(HEAP / 64 / 3);

    stop.run();
    stop.run();

    assertThat(plan.bytes(HeapShare.REGISTRATIONS)).isEqualTo(HEAP / 8 / 2);
  }

  @Test
  void theReferenceListsEveryShareWithItsSizes() throws IOException {
    List<String> documented =
        Files.readAllLines(Path.of("../../docs/reference/operations.md")).stream()
            .dropWhile(line -> !line.startsWith("| share |"))
            .takeWhile(line -> line.startsWith("|"))
            .skip(2)
            .map(line -> line.substring(0, line.lastIndexOf('|', line.length() - 2) + 1))
            .toList();

    assertThat(documented)
        .isEqualTo(Stream.of(HeapShare.values()).map(MemoryPlanTest::row).toList());
  }

  private static String row(HeapShare share) {
    return "| %s | 1/%s | %s | %s |"
        .formatted(
            share.name().toLowerCase(Locale.ROOT).replace('_', ' ').replace("dns", "DNS"),
            share.serverDivisor,
            share.clientDivisor == 0 ? "" : "1/" + share.clientDivisor,
            share.maxMebibytes == Integer.MAX_VALUE ? "" : share.maxMebibytes + " MB")
        .replace("|  ", "| ");
  }
}
