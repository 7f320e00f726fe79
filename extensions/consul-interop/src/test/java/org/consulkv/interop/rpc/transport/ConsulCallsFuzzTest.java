package org.consulkv.interop.rpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.CallMessage;
import org.consulkv.rpc.ForeignConnection;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.testkit.fuzz.Corpus;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.Named;

/// The calls of Consul's agents: connections with and without yamux, and bodies in MessagePack.
public class ConsulCallsFuzzTest extends FuzzTarget {
  private static final int SEGMENT_BYTES = 37;

  @Override
  protected void decode(byte[] input) throws Exception {
    Named named = Named.of(input);
    switch (named.name()) {
      case "yamux" -> connection(named.content(), format -> new YamuxCodec(format, 4));
      case "plain" -> connection(named.content(), PlainCallCodec::new);
      default ->
          body(
              Shapes.withAllFields(named.name() + ".request").orElse(Shape.Scalar.ANY),
              named.content());
    }
  }

  private static void body(Shape shape, Bytes body) throws Exception {
    // The scanner finds the end of a request for the reader, so the two must agree.
    attempt(
        RpcException.class,
        () -> WireDecoder.values(body, 1),
        _ -> {
          var scanner = new MsgScanner();
          scanner.expect(1);
          assertThat(scanner.scan(body.shared(), body.length())).isTrue();
          assertThat(scanner.position()).isEqualTo(body.length());
        });
    // The first copy drops unknown fields.
    attempt(
        RpcException.class,
        () -> copy(shape, body),
        copy ->
            assertThat(WireDecoder.decode(shape, copy(shape, copy)))
                .isEqualTo(WireDecoder.decode(shape, copy)));
  }

  private static Bytes copy(Shape shape, Bytes body) {
    return WireEncoder.encode(shape, WireDecoder.decode(shape, body));
  }

  private static void connection(Bytes sent, Function<CallFormat, CallCodec> codec)
      throws Exception {
    var channel = new EmbeddedChannel();
    var connection =
        new ForeignConnection(
            channel.pipeline(),
            Optional.empty(),
            RpcLimits.DEFAULT,
            FairQueue.forHolding(
                0,
                QueueLimits.of(
                    1,
                    Duration.ZERO,
                    _ -> new RpcException(RpcException.Reason.UNREACHABLE, "no streams"))));
    channel
        .pipeline()
        .addLast(codec.apply(new CallFormat(new RpcMethods(), Set.of("KVS."), connection)));
    long heldBytes = MemoryBudget.INPUT.heldBytes();
    try {
      attempt(
          MalformedException.class,
          () -> {
            for (int at = 0; at < sent.length() && channel.isOpen(); at += SEGMENT_BYTES) {
              channel.writeInbound(
                  Unpooled.wrappedBuffer(
                      sent.shared(), at, Math.min(SEGMENT_BYTES, sent.length() - at)));
              answer(channel);
            }
            return channel;
          });
    } finally {
      channel.finishAndReleaseAll();
    }
    assertThat(MemoryBudget.INPUT.heldBytes()).isEqualTo(heldBytes);
  }

  private static void answer(EmbeddedChannel channel) {
    while (channel.isOpen() && !channel.inboundMessages().isEmpty()) {
      if (channel.inboundMessages().remove() instanceof CallMessage.Request request
          && !request.method().equals("Wait")) {
        channel.writeOutbound(
            request.method().equals("Echo")
                ? new CallMessage.Response(request.call(), request.content())
                : new CallMessage.Failure(request.call(), CallFormat.notExecuted()));
      }
    }
  }

  @Override
  protected List<byte[]> seeds() throws IOException {
    return Files.readAllLines(
            Corpus.file("app/src/test/resources/org/consulkv/app/consul-1.10.12-calls.tsv"))
        .stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split("\t", -1))
        .map(call -> Named.input(call[0], Base64.getDecoder().decode(call[3])))
        .toList();
  }
}
