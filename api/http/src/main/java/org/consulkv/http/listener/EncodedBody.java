package org.consulkv.http.listener;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.GrowingOutput;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// A long body that is encoded before it is sent. Its memory is known exactly, unlike that of the
/// values that it was written from, which can be freed at once.
///
/// Threading: built by one thread, then immutable.
final class EncodedBody implements Response.LongBody {
  /// One at a time, because bodies that grow together would all run out of room.
  private static final Executor ENCODER = WorkerThreads.of("encoder", 1);

  /// The assumed memory of a writer that waits for the encoder. It limits that queue.
  private static final int WAITING_BYTES = HttpLimits.WHOLE_ANSWER_BYTES;

  private final List<byte[]> pieces = new ArrayList<>();
  private long length;

  private EncodedBody() {}

  /// @param refusable whether to fail with an [ApiException] if the [OutputBudget] has no room
  static CompletableFuture<EncodedBody> of(
      Response.LongBody writer, CallerId caller, boolean refusable) {
    if (refusable && !OutputBudget.PROCESS.hasRoom(caller)) {
      return CompletableFuture.failedFuture(noRoom());
    }
    OutputBudget.Charge waiting =
        OutputBudget.PROCESS.charge(caller, WAITING_BYTES, OutputBudget.Shared.NONE);
    return CompletableFuture.supplyAsync(
        () -> {
          waiting.end();
          var body = new EncodedBody();
          body.encode(writer, caller, refusable);
          return body;
        },
        ENCODER);
  }

  private void encode(Response.LongBody writer, CallerId caller, boolean refusable) {
    var memory = new GrowingOutput(caller);
    var collector =
        new OutputStream() {
          @Override
          public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int count) {
            length += count;
            if (!memory.growTo(length) && refusable) {
              throw noRoom();
            }
            pieces.add(Arrays.copyOfRange(bytes, offset, offset + count));
          }
        };
    try {
      var out = new BufferedOutputStream(collector, HttpLimits.PIECE_BYTES);
      writer.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write a response to memory", e);
    } finally {
      memory.end();
    }
  }

  private static ApiException noRoom() {
    return new ApiException(ErrorKind.OVERLOADED, Response.NO_ROOM);
  }

  long length() {
    return length;
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    for (byte[] piece : pieces) {
      out.write(piece);
    }
  }
}
