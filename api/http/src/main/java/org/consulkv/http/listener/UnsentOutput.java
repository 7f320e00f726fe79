package org.consulkv.http.listener;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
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

  private final Channel channel;
  private OutputBudget.@Nullable Charge charge;
  private long chargedBytes;

  UnsentOutput(Channel channel) {
    this.channel = channel;
  }

  /// Called when the channel's writability has changed, and when it was closed.
  void update() {
    if (charge != null) {
      charge.end();
      charge = null;
    }
    if (channel.isActive() && !channel.isWritable()) {
      // Later, because the flush that follows a long write usually sends all of it.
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
    if (charge == null && channel.isActive() && !channel.isWritable()) {
      OutputBudget.Shared shared = LastSentBody.sharedBy(channel);
      chargedBytes = unsentBytes();
      charge =
          OutputBudget.PROCESS.charge(
              address(), Math.max(0, chargedBytes - shared.bytes()), shared);
      charge.beginWait(() -> Thread.startVirtualThread(this::close));
    }
  }

  /// A connection may carry the requests of several tokens.
  private CallerId address() {
    return CallerId.ofAddress(
        channel.remoteAddress() instanceof InetSocketAddress remote
            ? remote.getAddress().getHostAddress()
            : "");
  }

  private void close() {
    LOG.atWarn()
        .addKeyValue("address", channel.remoteAddress())
        .log("closing HTTP connection: responses use too much memory, and this client has stalled");
    ChannelWrites.close(channel);
  }
}
