package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.FastThreadLocal;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.OutputBudget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the bytes that a client does not take in the [OutputBudget], which closes the connection
/// or stream if it needs the memory.
///
/// Threading: the channel's event loop.
final class UnsentOutput {
  private static final Logger LOG = LoggerFactory.getLogger(UnsentOutput.class);

  /// The channel of each event loop that became unwritable last, and may not be counted yet.
  private static final FastThreadLocal<@Nullable UnsentOutput> UNCOUNTED = new FastThreadLocal<>();

  private static final AttributeKey<UnsentOutput> OF_CHANNEL =
      AttributeKey.valueOf(UnsentOutput.class, "instance");

  private final Channel channel;
  private OutputBudget.@Nullable Charge charge;
  private long chargedBytes;

  UnsentOutput(Channel channel) {
    this.channel = channel;
    channel.attr(OF_CHANNEL).set(this);
  }

  /// As [#afterWrite()], for a writer that continues while the channel is not writable.
  static void afterWrite(Channel channel) {
    UnsentOutput unsent = channel.attr(OF_CHANNEL).get();
    if (unsent != null) {
      unsent.afterWrite();
    }
  }

  /// Called when the channel's writability has changed, and when it was closed.
  void update() {
    if (charge != null) {
      charge.end();
      charge = null;
    }
    if (channel.isActive() && !channel.isWritable()) {
      // Later, because the flush that follows a long write usually sends all of it.
      // The task may wait behind many other responses, so each of them counts the one before it.
      UnsentOutput previous = UNCOUNTED.get();
      UNCOUNTED.set(this);
      if (previous != null && !previous.equals(this)) {
        previous.chargeUnsent();
      }
      channel.eventLoop().execute(this::chargeUnsent);
    } else {
      LastSentBody.forget(channel);
    }
  }

  /// Called after a write. Counts the unsent bytes again if they have doubled.
  void afterWrite() {
    if (charge != null && unsentBytes() > 2 * chargedBytes) {
      update();
    }
  }

  private long unsentBytes() {
    return channel.bytesBeforeWritable() + channel.config().getWriteBufferLowWaterMark();
  }

  private void chargeUnsent() {
    if (equals(UNCOUNTED.get())) {
      UNCOUNTED.set(null);
    }
    if (charge == null && channel.isActive() && !channel.isWritable()) {
      OutputBudget.Shared shared = LastSentBody.sharedBy(channel);
      chargedBytes = unsentBytes();
      long ownBytes = Math.max(0, chargedBytes - shared.bytes());
      charge = OutputBudget.PROCESS.charge(address(), ownBytes, shared);
      charge.beginWait(() -> evict(ownBytes, shared));
    }
  }

  /// A connection may carry the requests of several tokens.
  private CallerId address() {
    return CallerId.ofAddress(
        ClientAddress.of(channel) instanceof InetSocketAddress remote
            ? remote.getAddress().getHostAddress()
            : "");
  }

  /// Closes the channel for the budget, on any thread. Its bytes count until they are freed, which
  /// a stream of HTTP/2 does in a task after it was closed.
  private void evict(long ownBytes, OutputBudget.Shared shared) {
    Runnable own = QueuedOutput.PROCESS.add(new OutputBudget.Shared(new Object(), ownBytes));
    Runnable common = QueuedOutput.PROCESS.add(shared);

    Thread.startVirtualThread(() -> {
      try {
        close();
        channel.closeFuture().awaitUninterruptibly();
        channel.eventLoop().submit(() -> {}).awaitUninterruptibly();
      } catch (RejectedExecutionException stopped) {
        LOG.debug("the listener has stopped before a connection was closed", stopped);
      } finally {
        own.run();
        common.run();
      }
    });
  }

  private void close() {
    LOG.atWarn()
        .addKeyValue("address", ClientAddress.of(channel))
        .log("closing HTTP connection: responses use too much memory, and this client has stalled");
    ChannelWrites.close(channel);
  }
}
