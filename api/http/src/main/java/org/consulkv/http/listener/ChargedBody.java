package org.consulkv.http.listener;

import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.ChargedOutput;
import org.consulkv.limits.memory.OutputBudget;

/// A streamed body that counts in the [OutputBudget] until it is closed. The budget can stop it
/// while it waits for its client.
///
/// Threading: written by one thread, which may block.
final class ChargedBody implements Response.LongBody {
  /// The pieces that are ahead of the client, the one being filled, and the writer's own buffers.
  private static final int BUFFER_BYTES = HttpLimits.AHEAD_BYTES + 2 * HttpLimits.PIECE_BYTES;

  private final Response.LongBody body;
  private final OutputBudget.Charge charge;

  /// @param source the memory that the body is written from
  ChargedBody(Response.LongBody body, CallerId caller, OutputBudget.Shared source) {
    this.body = body;
    charge = OutputBudget.PROCESS.chargeStream(caller, BUFFER_BYTES, source);
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    body.writeTo(new ChargedOutput(new YieldingOutput(out), charge));
  }

  @Override
  public void close() throws IOException {
    charge.end();
    body.close();
  }
}
