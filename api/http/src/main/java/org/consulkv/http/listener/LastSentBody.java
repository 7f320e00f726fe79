package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.memory.OutputBudget;
import org.jspecify.annotations.Nullable;

/// The body that an event loop sent last. A body that is sent to many clients, such as the result
/// of a coalesced blocking query, is copied out of the heap only once.
///
/// Threading: confined to its event loop.
final class LastSentBody {
  /// Larger bodies would use too much memory outside the heap.
  private static final long MAX_BYTES = Math.max(1 << 20, OutputBudget.MAX_SHARED_BYTES);

  /// Larger bodies are kept for a second only, which suffices to send one to all its clients.
  private static final int KEPT_BYTES = 1 << 20;

  /// The shared copy that a channel has not sent yet.
  private static final AttributeKey<OutputBudget.Shared> UNSENT =
      AttributeKey.valueOf(LastSentBody.class, "unsent");

  private static final FastThreadLocal<LastSentBody> OF_LOOP =
      new FastThreadLocal<>() {
        @Override
        protected LastSentBody initialValue() {
          return new LastSentBody();
        }

        @Override
        protected void onRemoval(LastSentBody last) {
          last.clear();
        }
      };

  private byte @Nullable [] bytes;
  private @Nullable ByteBuf copy;
  private OutputBudget.Shared shared = OutputBudget.Shared.NONE;
  private boolean expires;

  private LastSentBody() {}

  /// The body in a buffer for one write to the channel.
  static ByteBuf buffer(byte[] body, Channel channel) {
    return body.length > MAX_BYTES ? Unpooled.wrappedBuffer(body) : OF_LOOP.get().of(body, channel);
  }

  /// The part of a channel's unsent bytes that other channels may share.
  static OutputBudget.Shared sharedBy(Channel channel) {
    OutputBudget.Shared shared = channel.hasAttr(UNSENT) ? channel.attr(UNSENT).get() : null;
    return shared == null ? OutputBudget.Shared.NONE : shared;
  }

  /// Called when a channel has sent its bytes.
  static void forget(Channel channel) {
    if (channel.hasAttr(UNSENT)) {
      channel.attr(UNSENT).set(null);
    }
  }

  @SuppressWarnings("ReferenceEquality") // the same array, not equal bytes
  private ByteBuf of(byte[] body, Channel channel) {
    if (bytes != body) {
      clear();
      bytes = body;
      if (body.length > KEPT_BYTES && !expires) {
        expires = true;
        var _ = channel.eventLoop().schedule(this::expire, 1, TimeUnit.SECONDS);
      }
      return Unpooled.wrappedBuffer(body);
    }
    if (copy == null) {
      copy = channel.alloc().directBuffer(body.length).writeBytes(body);
      shared = new OutputBudget.Shared(new Object(), body.length);
    }
    if (body.length > channel.config().getWriteBufferHighWaterMark()) {
      channel.attr(UNSENT).set(shared);
    }
    return copy.retainedDuplicate();
  }

  private void expire() {
    expires = false;
    clear();
  }

  private void clear() {
    bytes = null;
    if (copy != null) {
      copy.release();
      copy = null;
    }
  }
}
