package org.consulkv.http.route;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.format.json.JsonDecodeException;

/// Describes the writes of a route to the [WriteOrder], before they are authorized or parsed.
///
/// @param mayGiveUp must be cheap, and true if a subject may be given up
/// @param prepare runs on the event loop of the request, and must be cheap
public record WriteSubjects(Predicate<ApiRequest> mayGiveUp, Function<ApiRequest, Reader> prepare) {
  /// Parsing a longer body would delay the event loop.
  public static final int MAX_EXAMINED_BYTES = 16 << 10;

  /// Finds the subjects of a request, on any thread. It may use only the path and the parameters of
  /// that request.
  public interface Reader {
    List<WriteSubject> read() throws JsonDecodeException;
  }

  /// For a route whose path and parameters name the subjects.
  public static WriteSubjects ofTarget(
      Predicate<ApiRequest> mayGiveUp, Function<ApiRequest, List<WriteSubject>> subjects) {
    return new WriteSubjects(mayGiveUp, request -> () -> subjects.apply(request));
  }

  /// For a route whose body names subjects in the catalog.
  public static WriteSubjects ofBody(
      Predicate<ApiRequest> mayGiveUp, BodyDecoder.BodyReader<List<WriteSubject>> subjects) {
    return new WriteSubjects(
        mayGiveUp,
        request -> {
          if (request.exchange().bodyLength() > MAX_EXAMINED_BYTES) {
            return () -> List.of(WriteSubject.ANY_NODE);
          }
          byte[] body = request.exchange().body();
          return () -> subjects.read(body);
        });
  }

  /// Call it on the event loop of the request.
  Supplier<List<WriteSubject>> of(ApiRequest request) {
    Reader reader = prepare.apply(request);
    return () -> {
      try {
        return reader.read();
      } catch (JsonDecodeException | RuntimeException _) {
        return List.of(); // its endpoint reports this error, which must not fail another request
      }
    };
  }
}
