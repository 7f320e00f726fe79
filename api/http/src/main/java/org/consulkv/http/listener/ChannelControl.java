package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

/// Pauses and resumes reading from a client's socket, and flushes responses. While input is being
/// handled, responses are collected and flushed together afterwards.
///
/// Netty's epoll transport (4.2.18) closes a connection if reading is resumed after the client has
/// closed its half: it has removed the socket from epoll, and modifies an entry that no longer
/// exists. So reading is never paused again once the client has closed its half. The remaining
/// input is already in the socket's buffer.
///
/// Threading: the channel's event loop.
final class ChannelControl {
  private final Channel channel;
  private boolean inputEnded;
  private boolean handlingInput;
  private boolean flushDue;

  ChannelControl(Channel channel) {
    this.channel = channel;
  }

  /// Resumes or pauses reading from the socket.
  void setReading(boolean reading) {
    if (!inputEnded && channel.config().isAutoRead() != reading) {
      channel.config().setAutoRead(reading);
    }
  }

  /// Must be called before the bytes of a read are handled. If the epoll transport reads although
  /// reading is paused, the client has closed its half.
  void beforeRead() {
    if (!channel.config().isAutoRead() && channel.pipeline().get(SslHandler.class) == null) {
      setReading(true);
      inputEnded = true;
    }
  }

  /// The client has closed its half, and everything was read.
  void endInput() {
    inputEnded = true;
  }

  /// Delays flushing until [#endHandling].
  void beginHandling() {
    handlingInput = true;
  }

  void endHandling() {
    handlingInput = false;
    if (flushDue) {
      flushDue = false;
      channel.flush();
    }
  }

  /// Flushes now, or after the input that is being handled.
  void flush() {
    if (handlingInput) {
      flushDue = true;
    } else {
      channel.flush();
    }
  }
}
