package org.consulkv.server.engine.gateway;

import java.util.Optional;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.jspecify.annotations.Nullable;

/// The gateway's answer "not here, and without effect". Its front end sends the original bytes of
/// the request to the destination, so operations need no codecs. Clients never see this error.
///
/// Threading: immutable, and without a stack trace, because every forwarded request gets one.
@SuppressWarnings("StaticAssignmentOfThrowable") // it has no trace that could mislead
public final class Redirect extends ApiException {
  public static final Redirect TO_LEADER = to(Destination.LEADER);
  public static final Redirect TO_SERVER = to(Destination.ANY_SERVER);

  private final transient Destination destination;
  private final Motive motive;
  private final @Nullable ApiException otherwise;

  /// Why the request should go elsewhere.
  public enum Motive {
    /// This agent cannot run it.
    REQUIRED,
    /// This server is degraded or behind, but answers if no other does at the first try.
    PREFERRED,
    /// This server has run it, and has found no leader. A streamed body may have been read.
    FAILED
  }

  Redirect(Destination destination, Motive motive, @Nullable ApiException otherwise) {
    super(ErrorKind.NO_LEADER, LogErrors.NO_LEADER);
    this.destination = destination;
    this.motive = motive;
    this.otherwise = otherwise;
  }

  public static Redirect to(Destination destination) {
    return new Redirect(destination, Motive.REQUIRED, null);
  }

  public Destination destination() {
    return destination;
  }

  public Motive motive() {
    return motive;
  }

  /// The error for the client if no agent answers, if this server knows a better one than that.
  public Optional<ApiException> otherwise() {
    return Optional.ofNullable(otherwise);
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // it changes nothing
  public Throwable fillInStackTrace() {
    return this;
  }
}
