package org.consulkv.ports.rpc;

import java.net.ConnectException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Why a call to another agent failed.
public final class RpcException extends RuntimeException {
  /// The reason shows whether the other side may have executed the request.
  public enum Reason {
    /// The request was not sent; nothing was done.
    UNREACHABLE,
    /// The other side is not the leader, which the request requires; nothing was done.
    NO_LEADER,
    /// The other side refused, with a message for the user; nothing was done.
    REFUSED,
    /// The request was sent but not answered; it may have been executed, or may still be.
    LOST
  }

  /// A cause of [Reason#UNREACHABLE] that callers react to. The previous release takes a new reason
  /// for an unknown outcome, so on the wire the phrase at the start of the message is the code. It
  /// must not change, and only [RpcException#received] reads it.
  public enum Detail {
    /// The method does not exist, or not yet.
    MISSING_METHOD("unknown method: the agent is starting, or runs another release"),
    /// The caller is anonymous. A client agent then requests a new certificate.
    CERTIFICATE_REQUIRED("a trusted client certificate is required");

    private final String phrase;

    Detail(String phrase) {
      this.phrase = phrase;
    }

    public String phrase() {
      return phrase;
    }
  }

  private static final int MAX_CAUSES = 16;

  private final Reason reason;
  private final @Nullable Detail detail;
  private final String problem;

  public RpcException(Reason reason, String message) {
    this(reason, message, null);
  }

  public RpcException(Reason reason, String message, @Nullable Throwable cause) {
    this(reason, message, message, cause);
  }

  private RpcException(Reason reason, String message, String problem, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.problem = problem;
    detail = null;
  }

  /// @param explanation is appended to the phrase
  public RpcException(Detail detail, String explanation) {
    super(detail.phrase + explanation);
    reason = Reason.UNREACHABLE;
    this.detail = detail;
    problem = detail.phrase + explanation;
  }

  /// The failure of a call, whose message names the other agent.
  public static RpcException ofCall(
      Reason reason, String address, String problem, @Nullable Throwable cause) {
    return new RpcException(reason, "call to " + address + ": " + problem, problem, cause);
  }

  /// The message without the address of the other agent.
  public String problem() {
    return problem;
  }

  /// Decodes the error that another agent has sent.
  public static RpcException received(Reason reason, String message) {
    for (Detail detail : Detail.values()) {
      if (reason == Reason.UNREACHABLE && message.startsWith(detail.phrase)) {
        return new RpcException(detail, message.substring(detail.phrase.length()));
      }
    }
    return new RpcException(reason, message);
  }

  /// Whether this error, or one that has caused it, has this detail.
  public boolean has(Detail expected) {
    return Stream.<Throwable>iterate(this, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause -> cause instanceof RpcException call && call.detail == expected);
  }

  public Reason reason() {
    return reason;
  }

  /// Whether the other machine has refused the connection, because no process listens on the port.
  public boolean isConnectionRefused() {
    return getCause() instanceof ConnectException;
  }
}
