package org.consulkv.interop.rpc.wire;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.security.acl.AlreadyBootstrappedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts failures to the texts that Consul's agents receive. An agent searches the whole text
/// for phrases: one makes it repeat a write, another switches off its access control. Messages
/// quote names that callers have chosen, so a phrase is kept only where a message begins with it.
public final class ErrorTexts {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  /// Makes an agent repeat the call on the next server, also a write.
  public static final String NO_LEADER = "No cluster leader";

  /// Phrases that are true if a message begins with them.
  private static final List<String> LEADING =
      List.of(
          "Permission denied",
          "ACL not found",
          "ACL support disabled",
          "ACL bootstrap no longer allowed",
          "Query not found",
          "No path to datacenter",
          "RPC rate limit exceeded",
          "Unknown service",
          "Unknown check",
          "Intention not found",
          "rpc: can't find method");

  /// Phrases that make an agent repeat a call, or close its connection.
  private static final List<String> NEVER =
      List.of(
          NO_LEADER,
          "please resubmit call",
          "rate limit exceeded, try again",
          "stream closed",
          "session shutdown",
          ": EOF");

  private static final Pattern PHRASE =
      Pattern.compile(String.join("|", LEADING) + "|" + String.join("|", NEVER));

  private ErrorTexts() {}

  /// The text for the header of a reply; never empty.
  public static String of(Throwable failure) {
    RpcException known = toRpc(failure);
    return switch (known.reason()) {
      case NO_LEADER, UNREACHABLE -> NO_LEADER;
      case REFUSED, LOST -> defused(known.getMessage());
    };
  }

  /// Converts a failure to the form that the server port passes on. Only one that has changed
  /// nothing gets a reason that makes an agent repeat its call.
  public static RpcException toRpc(Throwable failure) {
    return switch (AsyncErrors.cause(failure)) {
      case RpcException known -> known;
      case AlreadyBootstrappedException error ->
          new RpcException(Reason.REFUSED, error.reason(), error);
      case ApiException error when error.kind() == ErrorKind.NO_LEADER ->
          new RpcException(Reason.NO_LEADER, NO_LEADER, error);
      case ApiException error when error.kind() == ErrorKind.TOO_MANY_REQUESTS ->
          new RpcException(Reason.REFUSED, "RPC rate limit exceeded: " + error.getMessage(), error);
      case ApiException error ->
          new RpcException(Reason.REFUSED, String.valueOf(error.getMessage()), error);
      case LogException log -> toRpc(LogErrors.translate(log));
      case Throwable bug -> {
        LOG.error("call of a Consul agent failed with an unexpected error", bug);
        yield new RpcException(Reason.REFUSED, "internal error, see the log of the server", bug);
      }
    };
  }

  /// The kind of a result of [#toRpc].
  public static ErrorKind kind(RpcException error) {
    return switch (error.reason()) {
      case NO_LEADER, UNREACHABLE -> ErrorKind.NO_LEADER;
      case LOST -> ErrorKind.UNKNOWN_OUTCOME;
      case REFUSED ->
          error.getCause() instanceof ApiException cause && cause.kind() != ErrorKind.NO_LEADER
              ? cause.kind()
              : ErrorKind.REFUSED;
    };
  }

  private static String defused(@Nullable String message) {
    if (message == null || message.isEmpty()) {
      return "the request was refused";
    }
    return PHRASE
        .matcher(message)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                found.start() == 0 && LEADING.contains(found.group())
                    ? found.group()
                    : found.group().replace(' ', '_')));
  }
}
