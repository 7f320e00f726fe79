package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the failure of a connection or stream. A client can only cause messages at debug level.
final class ChannelFailures {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelFailures.class);

  private ChannelFailures() {}

  /// Logs the failure and closes the channel.
  static void handle(Channel channel, Throwable cause) {
    if (cause.getCause() instanceof NotSslRecordException) {
      // The exception's message contains the request, with its token.
      LOG.atDebug()
          .addKeyValue("address", ClientAddress.of(channel))
          .log("HTTPS connection failed: not TLS");
    } else if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
      LOG.atDebug()
          .addKeyValue("address", ClientAddress.of(channel))
          .setCause(cause)
          .log("HTTP connection failed");
    } else {
      LOG.atError()
          .addKeyValue("address", ClientAddress.of(channel))
          .setCause(cause)
          .log("closing HTTP connection after an unexpected error");
      ChannelWrites.close(channel);
      return;
    }
    ChannelWrites.closeAfterClient(channel);
  }

  /// Logs a violation of HTTP/2, after which Netty's codec ends the stream or connection.
  static void logViolation(Channel channel, Object errorCode) {
    // The exception's message can contain a header, with its token.
    LOG.atDebug()
        .addKeyValue("address", ClientAddress.of(channel))
        .addKeyValue("code", errorCode)
        .log("HTTP/2 stream or connection failed");
  }
}
