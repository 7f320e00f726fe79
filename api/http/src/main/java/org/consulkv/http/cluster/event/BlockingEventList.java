package org.consulkv.http.cluster.event;

import org.consulkv.http.read.LocalWait;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.membership.event.UserEvents;

/// A blocking query of `/v1/event/list`, which waits for the next event.
///
/// Threading: its connection's event loop; only the listener is called by the thread that delivers
/// an event.
final class BlockingEventList extends LocalWait {
  private final UserEvents events;
  private final String name;
  private final long index;
  private final Runnable listener = this::wake;

  /// @param index the index that the client knows
  BlockingEventList(ApiRequest request, UserEvents events, String name, long index) {
    super(request);

    this.events = events;
    this.name = name;
    this.index = index;
  }

  void start(long waitNanos) {
    events.addListener(listener);
    await(waitNanos);
  }

  @Override
  protected boolean hasChanged() {
    return UserEvents.index(events.list(name)) != index;
  }

  @Override
  protected void respond() {
    request
        .passes()
        .authorizeAgain(() -> EventRoutes.send(request, events.list(name)), request::fail);
  }

  @Override
  protected void unsubscribe() {
    events.removeListener(listener);
  }
}
