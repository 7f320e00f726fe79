package org.consulkv.limits.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/// Divides the heap among the state, the [HeapShare]s, and the agents of one process (ADR 0189).
///
/// The state has 60 % of the heap, and the shares of a server have less than the rest. Open
/// requests, the view history and replaced rows borrow what the state leaves free, in this order. A
/// process without a server has the shares of a client agent.
///
/// Threading: thread-safe.
public final class MemoryPlan {
  public static final MemoryPlan PROCESS = new MemoryPlan(Runtime.getRuntime().maxMemory());

  /// The percentage of the heap for the state of the only server of a cluster.
  public static final int STATE_PERCENT = 60;

  /// Open requests borrow less than the difference between the states of the only server and of one
  /// in a cluster, so they never reduce the capacity of a cluster.
  private static final int OPEN_REQUESTS_LOAN_DIVISOR = 6;

  /// Enough for the ids of all instances of the largest state of a cluster, twice: for their
  /// services, and for one selection from each.
  private static final int VIEW_HISTORY_LOAN_DIVISOR = 32;

  private static final int REPLACED_ROWS_LOAN_DIVISOR = 8;

  private final long heapBytes;
  private final AtomicInteger servers = new AtomicInteger();
  private final AtomicInteger clients = new AtomicInteger();
  private final List<LongSupplier> states = new CopyOnWriteArrayList<>();
  private final Account openRequests = new Account(this::openRequestsBytes);

  public MemoryPlan(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /// Counts an agent, before it creates its components.
  ///
  /// @return removes it again; further runs have no effect
  public Runnable addAgent(boolean isServer) {
    AtomicInteger agents = isServer ? servers : clients;
    var counted = new AtomicInteger(1);
    agents.incrementAndGet();
    return () -> agents.addAndGet(-counted.getAndSet(0));
  }

  /// Counts the state of a server, so that its memory is not lent.
  ///
  /// @param usedBytes must not block
  /// @return removes it again
  public Runnable addState(LongSupplier usedBytes) {
    states.add(usedBytes);
    return () -> states.remove(usedBytes);
  }

  /// The present size of a share for one agent.
  public long bytes(HeapShare share) {
    boolean ofClients = share.clientDivisor != 0;
    boolean onlyClients = servers.get() == 0 && clients.get() > 0;
    int divisor = ofClients && onlyClients ? share.clientDivisor : share.serverDivisor;
    int users =
        share.scope == HeapShare.Scope.PROCESS
            ? 1
            : servers.get() + (ofClients ? clients.get() : 0);
    return Math.min(heapBytes / divisor / Math.max(1, users), (long) share.maxMebibytes << 20);
  }

  /// The account of all requests that wait: [HeapShare#OPEN_REQUESTS], and up to a sixth of the
  /// heap that the state does not use.
  public Account openRequests() {
    return openRequests;
  }

  private long openRequestsBytes() {
    return bytes(HeapShare.OPEN_REQUESTS)
        + Math.clamp(unusedStateBytes(), 0, heapBytes / OPEN_REQUESTS_LOAN_DIVISOR);
  }

  /// The present limit of one server's view history: [HeapShare#VIEW_HISTORY], and its part of up
  /// to 1/32 of the heap that neither the state nor open requests use.
  public long viewHistoryBytes() {
    return bytes(HeapShare.VIEW_HISTORY) + viewHistoryLoanBytes() / Math.max(1, servers.get());
  }

  private long viewHistoryLoanBytes() {
    return Math.clamp(unusedStateBytes() - lentBytes(), 0, heapBytes / VIEW_HISTORY_LOAN_DIVISOR);
  }

  /// The present limit of replaced rows: [HeapShare#REPLACED_ROWS], and up to an eighth of the heap
  /// that the state and the other loans leave.
  ///
  /// @param moreBytes raises the eighth
  public long replacedRowsBytes(long moreBytes) {
    long maxLoan = heapBytes / REPLACED_ROWS_LOAN_DIVISOR + moreBytes;
    return bytes(HeapShare.REPLACED_ROWS)
        + Math.clamp(unusedStateBytes() - lentBytes() - viewHistoryLoanBytes(), 0, maxLoan);
  }

  /// The present limit of one server's state.
  ///
  /// @param alone false if there are other servers, whose snapshot it may have to hold as well
  public long stateBytes(boolean alone) {
    long all = alone ? wholeStateBytes() - lentBytes() : wholeStateBytes() * 2 / 3;
    return all / Math.max(1, servers.get());
  }

  private long wholeStateBytes() {
    return heapBytes / 100 * STATE_PERCENT;
  }

  private long unusedStateBytes() {
    long unused = wholeStateBytes();
    for (LongSupplier state : states) {
      unused -= state.getAsLong();
    }
    return unused;
  }

  private long lentBytes() {
    return Math.max(0, openRequests.usedBytes() - bytes(HeapShare.OPEN_REQUESTS));
  }
}
