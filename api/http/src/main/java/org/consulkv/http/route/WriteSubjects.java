package org.consulkv.http.route;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.format.json.JsonDecodeException;
import org.jspecify.annotations.Nullable;

/// Describes the writes of a route to the [WriteOrder], before they are authorized or parsed.
///
/// @param mayGiveUp must be cheap, and true if a subject may be given up
public record WriteSubjects(Predicate<ApiRequest> mayGiveUp, Reader reader) {
  /// A longer body would delay the event loop.
  public static final int MAX_EXAMINED_BYTES = 16 << 10;

  /// Finds the subjects of a request, on any thread.
  public interface Reader {
    /// @param request only for its path and parameters
    /// @param body null if it is too long to be examined
    List<WriteSubject> read(ApiRequest request, byte @Nullable [] body) throws JsonDecodeException;
  }

  /// For a route whose path and parameters name the subjects.
  public static WriteSubjects ofTarget(
      Predicate<ApiRequest> mayGiveUp, Function<ApiRequest, List<WriteSubject>> subjects) {
    return new WriteSubjects(mayGiveUp, (request, _) -> subjects.apply(request));
  }

  /// For a route whose body names the subjects.
  public static WriteSubjects ofBody(
      Predicate<ApiRequest> mayGiveUp, ApiRequest.BodyReader<List<WriteSubject>> subjects) {
    return new WriteSubjects(
        mayGiveUp, (_, body) -> body == null ? List.of(WriteSubject.ANY) : subjects.read(body));
  }

  /// Call it on the event loop of the request.
  Supplier<List<WriteSubject>> of(ApiRequest request) {
    byte[] body = request.bodyBytes() > MAX_EXAMINED_BYTES ? null : request.exchange().body();
    return () -> {
      try {
        return reader.read(request, body);
      } catch (JsonDecodeException | RuntimeException _) {
        return List.of(); // its endpoint reports this error, which must not fail another request
      }
    };
  }
}
