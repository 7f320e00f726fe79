package org.consulkv.protocol.socket;

import java.time.Duration;
import java.util.List;
import org.consulkv.protocol.http.Request;

/// One attempt of a request, as it is sent.
///
/// @param location the path and query
/// @param headers each as `Name: value`
/// @param limit from the start to the end of the response, or to the head of a stream
/// @param isStream whether a response with status 200 keeps its connection and is read as it
///   arrives; any other one is read into memory

public record Outgoing(
    Request request,
    String location,
    List<String> headers,
    Duration limit,
    long startNanos,
    boolean isStream,
    Cancellation cancellation) {
  /// What is left of the limit; negative after its end.
  public Duration rest() {
    return limit.minusNanos(System.nanoTime() - startNanos);
  }
}
