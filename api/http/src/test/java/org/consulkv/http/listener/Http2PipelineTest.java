package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The handlers of an HTTP/2 connection, on a channel whose tasks and timers the test runs.
class Http2PipelineTest {
  private final HttpListener listener =
      HttpListener.start(
          EchoApplication.config(EchoApplication.loopback(), 0), new EchoApplication(), null);

  Http2PipelineTest() throws IOException {}

  @AfterEach
  void close() {
    listener.close();
  }

  @Test
  void closesWithoutATimerBecauseAnEventLoopThatStopsCancelsThem() {
    var channel =
        new EmbeddedChannel(new LocalServerChannel(), DefaultChannelId.newInstance(), true, false);
    listener.serveHttp2(channel);
    ByteBuf frames = Unpooled.buffer();
    frames.writeCharSequence(RequestDecoder.HTTP2_PREFACE, ISO_8859_1);
    frames.writeBytes(RawHttp2Client.encode(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]));
    byte[] post = {(byte) 0x83, (byte) 0x86, (byte) 0x84, 1, 1, 'a'}; // POST http://a/
    frames.writeBytes(
        RawHttp2Client.encode(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, post));
    channel.writeInbound(frames);
    assertThat(channel.isOpen()).isTrue();

    // Not the channel's own `close`, which would run the timers.
    assertThat(channel.pipeline().close().isDone()).isTrue();
    channel.finishAndReleaseAll();
  }

  @Test
  void passesOnlyOneSliceOfFramesAtATimeAndNoneWhileRepliesAreUnsent() {
    var channel = new EmbeddedChannel();
    channel.pipeline().addLast(new Http2Input(listener, channel));
    ByteBuf flood = Unpooled.buffer().writeBytes(RequestDecoder.HTTP2_PREFACE.getBytes(ISO_8859_1));
    for (int i = 0; i < 100; i++) {
      flood.writeBytes(RawHttp2Client.encode(Http2FrameTypes.PING, 0, 0, new byte[8]));
    }
    channel.pipeline().fireChannelRead(flood);
    int passed = channel.inboundMessages().size();
    assertThat(passed).isBetween(1, HttpLimits.REQUESTS_PER_SLICE);

    // The channel's own `write` would run the next slice first.
    channel
        .unsafe()
        .write(
            Unpooled.wrappedBuffer(new byte[2 * HttpLimits.UNSENT_FRAME_BYTES]),
            channel.newPromise());
    channel.runPendingTasks();
    assertThat(channel.inboundMessages()).hasSize(passed);
    assertThat(channel.config().isAutoRead()).isFalse();

    channel.flush();
    for (int i = 0; i < 100; i++) {
      channel.runPendingTasks();
    }
    assertThat(channel.inboundMessages()).hasSize(101);
    assertThat(channel.config().isAutoRead()).isTrue();
    channel.finishAndReleaseAll();
  }
}
