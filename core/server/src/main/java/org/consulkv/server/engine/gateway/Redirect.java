package org.consulkv.server.engine.gateway;

import java.util.Optional;
import org.consulkv.server.engine.error.ApiException;

/// The gateway's answer "not here, and without effect". Its front end sends the original bytes of
/// the request to the destination, so operations need no codecs.
///
/// @param otherwise the error for the client if no agent answers, if this server knows a better one
///   than that
public record Redirect(Destination destination, Motive motive, Optional<ApiException> otherwise) {
  public static final Redirect TO_LEADER = to(Destination.LEADER);
  public static final Redirect TO_SERVER = to(Destination.ANY_SERVER);

  /// Why the request should go elsewhere.
  public enum Motive {
    /// This agent cannot run it.
    REQUIRED,
    /// This server is degraded or behind, but answers if no other does at the first try.
    PREFERRED,
    /// This server has run it, and has found no leader. A streamed body may have been read.
    FAILED
  }

  public static Redirect to(Destination destination) {
    return new Redirect(destination, Motive.REQUIRED, Optional.empty());
  }

  /// The error for a front end whose [Envelope.Target] has ruled out a redirect.
  IllegalStateException unexpected() {
    return new IllegalStateException("a request that must run here was sent to " + destination);
  }
}
