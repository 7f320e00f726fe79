package org.consulkv.rpc;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a connection if a single write takes too long, so that the write fails. The timeout of a
/// [Socket] covers only reads.
///
/// Threading: confined to one thread, which it blocks.
final class StalledWriteDetector extends FilterOutputStream {
  private static final Logger LOG = LoggerFactory.getLogger(StalledWriteDetector.class);

  private final Socket connection;
  private final Duration limit;

  /// @param out the stream to write to
  /// @param connection the TCP socket; a TLS socket could not be closed during a write
  StalledWriteDetector(OutputStream out, Socket connection, Duration limit) {
    super(out);
    this.connection = connection;
    this.limit = limit;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    var written = new CompletableFuture<Void>();
    var _ =
        written.whenComplete((_, late) -> {
          if (late != null) {
            abort();
          }
        });
    // Second, so that the timer's thread closes the connection even if this thread is delayed.
    var _ = written.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      throw written.isCompletedExceptionally() // the timeout closed the connection
          ? new IOException(
              String.format(Locale.ROOT, "timed out: the other agent read nothing for %s", limit),
              e)
          : e;
    } finally {
      written.complete(null);
    }
  }

  private void abort() {
    try {
      connection.close();
    } catch (IOException e) {
      LOG.atDebug()
          .addKeyValue("connection", connection)
          .setCause(e)
          .log("failed to close the connection");
    }
  }
}
