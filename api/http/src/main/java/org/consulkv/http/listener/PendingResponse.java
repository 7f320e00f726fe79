package org.consulkv.http.listener;

/// A response that is sent later.
///
/// Threading: called on the connection's event loop.
public interface PendingResponse {
  /// Whether it waits for a change of the state, as a blocking query does, and not only until the
  /// response is computed. Waiting for a change ends when the client closes its half of the
  /// connection or the agent stops.
  default boolean isForChange() {
    return true;
  }

  /// Whether the time until the response is no slowness. False for queries of the engine of
  /// blocking queries, which separates their wait from their work.
  default boolean waitsByDesign() {
    return isForChange();
  }

  /// Whether the request may still be sent to another agent with its body.
  default boolean needsBody() {
    return false;
  }

  /// The client disconnected; no response is needed.
  void onClientDisconnected();

  /// This agent closed the connection or the stream, for example after a timeout or to free memory.
  default void onClosedByAgent() {
    onClientDisconnected();
  }

  /// The listener stops: send the current result now.
  void answerNow();
}
