package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.limits.memory.OutputBudget.Shared.NONE;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The client reads all bytes whenever the channel's tasks run.
class ChunkedResponseTest {
  private static final int PIECES = 4 * HttpLimits.STREAMED_BYTES / HttpLimits.PIECE_BYTES;
  private static final int PIECES_AHEAD = HttpLimits.AHEAD_BYTES / HttpLimits.PIECE_BYTES;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Body body = new Body();
  private boolean ended;

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  @Test
  void closesTheConnectionOfAClientThatReadsNothing() {
    write();
    assertThat(channel.isOpen()).isFalse();
    assertThat(body.written).isEqualTo(PIECES_AHEAD);
    assertThat(body.closed).as("the state snapshot is released").isTrue();
    assertThat(ended).isFalse();
  }

  @Test
  void servesAClientThatReadsSlowly() {
    body.taken = true;
    write();
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isTrue();
    assertThat(body.written).isEqualTo(PIECES);
    assertThat(ended).isTrue();
  }

  private void write() {
    new ChunkedResponse(channel, true, this::end, Duration.ofMillis(1))
        .write(Response.of(200).longBody(body, NONE), false);
  }

  private void end() {
    ended = true;
    channel.flush();
  }

  private final class Body implements Response.LongBody {
    private boolean taken;
    private int written;
    private boolean closed;

    @Override
    public void writeTo(OutputStream out) throws IOException {
      while (written < PIECES) {
        out.write(new byte[HttpLimits.PIECE_BYTES]);
        written++;
        if (taken) {
          channel.runPendingTasks();
        }
      }
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
