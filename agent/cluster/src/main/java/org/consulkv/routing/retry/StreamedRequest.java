package org.consulkv.routing.retry;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;

/// A request of any length for another agent. It can go to a further one only if no part of it was
/// read, or if it can be read again from its start.
///
/// Threading: one exchange at a time.
public final class StreamedRequest {
  private final String method;
  private final InputStream content;
  private boolean wasRead;

  public StreamedRequest(String method, InputStream content) {
    this.method = method;
    this.content = content;
  }

  /// Sends the request, and returns the stream of the response. Blocks.
  ///
  /// @throws RpcException if the call has failed, and may be repeated if its reason permits that
  /// @throws ApiException if it has failed, and a part of the request is gone
  public InputStream exchange(RoutedCall.Hop hop) {
    try {
      try {
        return hop.rpc().exchange(hop.receiver(), method, new Watched());
      } catch (RpcException failure) {
        throw rewind() ? failure : lastError(failure);
      }
    } catch (IOException e) {
      throw brokenConnection(e);
    }
  }

  public static ApiException brokenConnection(IOException cause) {
    return new ApiException(
        ErrorKind.UNKNOWN_OUTCOME,
        "the connection failed before the response arrived: " + cause.getMessage(),
        cause);
  }

  /// Returns whether the next server would receive the whole request.
  private boolean rewind() throws IOException {
    if (wasRead && content.markSupported()) {
      content.reset();
      wasRead = false;
    }
    return !wasRead;
  }

  private static ApiException lastError(RpcException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure.reason()) {
      case NO_LEADER -> new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER, failure);
      case LOST -> new ApiException(ErrorKind.UNKNOWN_OUTCOME, message, failure);
      case UNREACHABLE -> new ApiException(ErrorKind.NO_SERVER, message, failure);
      case REFUSED -> new ApiException(ErrorKind.REFUSED, message, failure);
    };
  }

  /// A server may have read the request before it refuses it.
  private final class Watched extends FilterInputStream {
    Watched() {
      super(content);
    }

    @Override
    public int read() throws IOException {
      wasRead = true;
      return super.read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      wasRead = true;
      return super.read(target, offset, length);
    }
  }
}
