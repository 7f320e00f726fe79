package org.consulkv.http.stream;

import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Subrequest;
import org.jspecify.annotations.Nullable;

/// One poll of a stream: a request without a body whose response goes to the stream.
///
/// Threading: the stream's event loop, except [#send].
final class PollExchange extends Subrequest {
  private final EventStream owner;
  private @Nullable PendingResponse pending;
  private boolean cancelled;

  PollExchange(EventStream owner, Exchange client) {
    super(client);
    this.owner = owner;
  }

  EventStream owner() {
    return owner;
  }

  void cancel() {
    cancelled = true;
    if (pending != null) {
      pending.onClientDisconnected();
      pending = null;
    }
  }

  @Override
  public void send(Response reply) {
    reply.handOver(loop(), owner::receive);
  }

  @Override
  public void setPending(PendingResponse answer) {
    pending = answer;
    if (cancelled) {
      // Later, because the caller may still be setting up what the notification has to end.
      loop().execute(this::cancel);
    }
  }
}
