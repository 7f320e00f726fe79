package org.consulkv.rpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelPromise;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.GrowingOutput;
import org.consulkv.limits.memory.MemoryPlan;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;

/// Limits the memory of calls, from the arrival of a request until its response was sent. If the
/// account refuses an agent, and its heaviest caller is an agent too, the connection of that one
/// with the most memory is closed. Long responses also count in the [OutputBudget], from the moment
/// at which they are built.
///
/// Threading: thread-safe; guarded by its own lock.
final class CallMemory {
  /// The calls of all servers in this process, which share one heap.
  static final CallMemory PROCESS = new CallMemory(MemoryPlan.PROCESS.openRequests());

  static final String EXHAUSTED = "the open calls of this agent use too much memory";

  /// Does not grow with the heap, because it limits a delay.
  static final int CONGESTED_BYTES = 512 << 10;

  /// No further long response is built for a connection with so many unsent bytes. It would only
  /// wait in memory, and delay the short responses behind it.
  static final int BACKLOG_BYTES = 4 << 20;

  /// Reporting progress visits all unsent responses of a connection, so it is not done more often.
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

  private static final String NO_ROOM = "too many large responses are being sent; try again later";

  private final Account account;
  private final Set<Connection> connections = new LinkedHashSet<>();
  private final Map<CallerId, Integer> connectionsByHost = new HashMap<>();

  CallMemory(Account account) {
    this.account = account;
  }

  /// @param host the caller's address without its port
  /// @param close closes the connection later; called on any thread, also with a lock held
  Connection open(String host, Runnable close) {
    // The agent is another caller than the HTTP clients on its machine.
    return new Connection(CallerId.ofAddress(host + "/agent"), close);
  }

  private Optional<Connection> largestOf(CallerId host) {
    return connections.stream()
        .filter(connection -> connection.host.equals(host))
        .max(Comparator.comparingLong(connection -> connection.bytes));
  }

  /// The memory of one connection.
  final class Connection {
    private final CallerId host;
    private final Runnable close;
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Set<OutputBudget.Charge> unsent = ConcurrentHashMap.newKeySet();
    private long bytes;

    /// Confined to the event loop of the connection.
    private long progressNanos = System.nanoTime() - PROGRESS_INTERVAL.toNanos();

    private Connection(CallerId host, Runnable close) {
      this.host = host;
      this.close = close;
    }

    /// Counts memory until [#release]. Closes another connection if that holds more.
    ///
    /// @return false if there is no room; nothing is counted then
    boolean reserve(long moreBytes) {
      Connection largest;
      synchronized (CallMemory.this) {
        if (account.tryReserve(host, moreBytes)) {
          track(moreBytes);
          return true;
        }
        add(moreBytes);
        largest = account.heaviest().flatMap(CallMemory.this::largestOf).orElse(this);
        // Calls that cannot be cancelled keep their memory after their connection was closed.
        if (largest.equals(this) || account.usedBytes() > account.limitBytes() * 3 / 2) {
          add(-moreBytes);
          return false;
        }
      }
      largest.close.run();
      return true;
    }

    void release(long lessBytes) {
      synchronized (CallMemory.this) {
        add(-lessBytes);
      }
    }

    /// Like [#reserve], for a response until [#releaseResponse].
    boolean reserveResponse(long length) {
      if (!reserve(length)) {
        return false;
      }
      unsentBytes.addAndGet(length);
      return true;
    }

    void releaseResponse(long length) {
      unsentBytes.addAndGet(-length);
      release(length);
    }

    /// Counts a long response in the [OutputBudget], which may close the connection if it stalls.
    ///
    /// @return the promise for its write
    ChannelPromise chargeUnsent(ChannelHandlerContext context, long length) {
      OutputBudget.Charge charge =
          OutputBudget.PROCESS.charge(host, length, OutputBudget.Shared.NONE);
      unsent.add(charge);
      charge.beginWait(close);
      return context
          .newProgressivePromise()
          .addListener(
              new ChannelProgressiveFutureListener() {
                @Override
                public void operationProgressed(
                    ChannelProgressiveFuture write, long sent, long all) {
                  progressed();
                }

                @Override
                public void operationComplete(ChannelProgressiveFuture write) {
                  unsent.remove(charge);
                  charge.end();
                }
              });
    }

    /// Reports that the caller has taken some bytes. A slow link must not count as a stalled one:
    /// closing it would fail the calls of all clients of its agent.
    private void progressed() {
      long nowNanos = System.nanoTime();
      if (nowNanos - progressNanos < PROGRESS_INTERVAL.toNanos()) {
        return;
      }
      progressNanos = nowNanos;
      for (OutputBudget.Charge charge : unsent) {
        if (charge.endWait()) {
          charge.beginWait(close);
        }
      }
    }

    /// The number of connections from the same address that have open calls; at least 1.
    int connectionsOfHost() {
      synchronized (CallMemory.this) {
        return connectionsByHost.getOrDefault(host, 1);
      }
    }

    /// The memory of a call that is being executed.
    final class Call implements CallAllowance {
      private final GrowingOutput building = new GrowingOutput(host);
      private final AtomicLong outputBytes = new AtomicLong();
      private long callBytes;
      private boolean ended;

      /// @param reservedBytes counted already
      Call(long reservedBytes) {
        callBytes = reservedBytes;
      }

      @Override
      public void reserve(long moreBytes) {
        if (!Connection.this.reserve(moreBytes)) {
          throw new RpcException(RpcException.Reason.REFUSED, EXHAUSTED);
        }
        synchronized (CallMemory.this) {
          if (ended) {
            add(-moreBytes);
          } else {
            callBytes += moreBytes;
          }
        }
      }

      @Override
      public void reserveOutput(long moreBytes) {
        long total = outputBytes.addAndGet(moreBytes);
        if (total > GrowingOutput.SHORT_BYTES
            && (unsentBytes.get() > BACKLOG_BYTES || !building.growTo(total))) {
          throw new RpcException(RpcException.Reason.REFUSED, NO_ROOM);
        }
      }

      @Override
      public boolean isCongested() {
        return unsentBytes.get() > CONGESTED_BYTES;
      }

      void end() {
        synchronized (CallMemory.this) {
          add(-callBytes);
          callBytes = 0;
          ended = true;
        }
        building.end();
      }
    }

    private void add(long difference) {
      account.add(host, difference);
      track(difference);
    }

    private void track(long difference) {
      bytes += difference;
      if (bytes == 0 && connections.remove(this)) {
        connectionsByHost.computeIfPresent(host, (_, count) -> count == 1 ? null : count - 1);
      } else if (bytes != 0 && connections.add(this)) {
        connectionsByHost.merge(host, 1, Integer::sum);
      }
    }
  }
}
