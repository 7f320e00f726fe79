package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.limits.memory.OutputBudget.Shared.NONE;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class ResponseTest {
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);

  private long usedBytes() {
    return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
  }

  @Test
  void releasesTheBodyIfWritingFails() {
    assertThatThrownBy(() ->
            Response.of(200)
                .trySetShortBody(
                    allocator,
                    10,
                    body -> {
                      body.write(new byte[100_000]);
                      throw new IllegalStateException("half way");
                    }))
        .hasMessage("half way");
    assertThat(usedBytes()).isZero();
  }

  @Test
  void returnsAnErrorIfThereIsNoMemoryForTheBody() {
    assertThatThrownBy(() ->
            Response.of(200)
                .trySetShortBody(
                    allocator,
                    10,
                    _ -> {
                      throw new OutOfMemoryError("as a buffer throws that cannot grow");
                    }))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.OVERLOADED));
    assertThat(usedBytes()).isZero();
  }

  @Test
  void releasesTheBodyAfterItWasTaken() {
    Response reply = Response.of(200);
    assertThat(reply.trySetShortBody(allocator, 10, body -> body.write(7))).isTrue();

    assertThat(reply.takeBody()).containsExactly(7);
    assertThat(usedBytes()).isZero();
  }

  @Test
  void keepsNothingOfABodyThatIsTooLongForOneBuffer() {
    Response reply = Response.of(200);

    assertThat(reply.trySetShortBody(allocator, 10, out -> out.write(new byte[3 << 20]))).isFalse();

    assertThat(usedBytes()).isZero();
    assertThat(reply.bodyLength()).isZero();
  }

  @Test
  void endsTheLastFlushIfTheBudgetClosesTheResponse() {
    var isClosed = new AtomicBoolean();
    Response reply = Response.of(200).longBody(out -> out.write(7), NONE);
    var stalled =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            OutputBudget.PROCESS.charge(4 * HeapShare.OUTPUT.bytes(), NONE).end();
            isClosed.set(Thread.interrupted());
          }
        };

    assertThatThrownBy(() -> reply.sendBody(stalled, Response.Framing.NONE))
        .isInstanceOf(IOException.class);
    assertThat(isClosed).isTrue();
  }

  @Test
  void countsTheOutputOfAWriterWhoseMemoryIsUnknown() {
    long beforeBytes = OutputBudget.PROCESS.heldBytes();
    var runs = new AtomicInteger();

    Response reply =
        Response.of(200)
            .encodeLongBody(out -> out.write(new byte[runs.incrementAndGet() * (3 << 20)]))
            .join();

    assertThat(OutputBudget.PROCESS.heldBytes() - beforeBytes).isBetween(3L << 20, 4L << 20);
    assertThat(reply.takeBody(9 << 20).orElseThrow()).hasSize(3 << 20);
    assertThat(OutputBudget.PROCESS.heldBytes()).isEqualTo(beforeBytes);
  }

  @Test
  void stopsEncodingABodyThatOutgrowsTheBudget() {
    long beforeBytes = OutputBudget.PROCESS.heldBytes();
    var most = OutputBudget.PROCESS.charge(2 * HeapShare.OUTPUT.bytes() - (2 << 20), NONE);
    Response.LongBody writer = out -> out.write(new byte[3 << 20]);
    try {
      assertThatThrownBy(Response.of(200).encodeLongBody(writer)::join)
          .hasMessageContaining("too many large responses");
      assertThat(
              Response.of(200).reportsWrite(true).encodeLongBody(writer).join().takeBody(3 << 20))
          .isPresent();
    } finally {
      most.end();
    }
    assertThat(OutputBudget.PROCESS.heldBytes()).isEqualTo(beforeBytes);
  }

  @Test
  void refusesALongBodyWhileTheBudgetIsFullUnlessItReportsAWrite() {
    var full = OutputBudget.PROCESS.charge(4 * HeapShare.OUTPUT.bytes(), OutputBudget.Shared.NONE);
    try {
      Response read = Response.of(200).longBody(out -> out.write(7), NONE);
      Response write = Response.of(200).reportsWrite(true).longBody(out -> out.write(7), NONE);

      assertThat(read.status()).isEqualTo(503);
      assertThat(read.takeBody()).asString().startsWith("too many large responses");
      assertThat(write.takeBody(1).orElseThrow()).containsExactly(7);
    } finally {
      full.end();
    }
  }

  @Test
  void refusesBodiesWhileTooManyWaitForTheirEventLoop() {
    List<Runnable> busyLoop = new ArrayList<>();
    List<Integer> statuses = new ArrayList<>();
    Consumer<Response> send =
        reply -> reply.handOver(busyLoop::add, sent -> statuses.add(sent.status()));
    Runnable others =
        QueuedOutput.PROCESS.add(
            new OutputBudget.Shared(this, 2 * HeapShare.OUTPUT.bytes() - 15_000));
    byte[] shared = new byte[10_000];
    try {
      send.accept(Response.of(200).body(shared));
      send.accept(Response.of(201).body(shared));
      send.accept(Response.of(202).body(new byte[10_000]));
      send.accept(Response.of(203).body(new byte[10_000]));
      send.accept(Response.of(204).body(new byte[10_000]).reportsWrite(true));
      send.accept(Response.of(205).body(new byte[100]));
      busyLoop.forEach(Runnable::run);

      assertThat(statuses).containsExactly(200, 201, 202, 503, 204, 205);
      assertThat(QueuedOutput.PROCESS.isFull()).isFalse();
    } finally {
      others.run();
    }
  }
}
