package org.consulkv.http.route;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.server.discovery.catalog.RegisterBody;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.state.catalog.CatalogCommand;

/// Describes the writes of a route to the [WriteOrder], before they are authorized or parsed.
///
/// @param mayGiveUp must be cheap, and true if a subject may be given up
/// @param isTimed must be cheap, and false only for a write that neither takes nor gives up
/// @param prepare runs on the event loop of the request, and must be cheap. Its subjects are those
///   [in a datacenter][WriteSubject#in]
public record WriteSubjects(
    Predicate<ApiRequest> mayGiveUp,
    Predicate<ApiRequest> isTimed,
    Function<ApiRequest, Reader> prepare) {
  /// Parsing a longer body would delay the event loop.
  public static final int MAX_EXAMINED_BYTES = 16 << 10;

  private static final Pattern DATACENTER_FIELD =
      Pattern.compile("\"datacenter\"\\s*+:\\s*+\"([^\"]{1,128})\"", Pattern.CASE_INSENSITIVE);

  private static final int MAX_POSSIBLE_DATACENTERS = 8;

  /// Finds the subjects of a request, on any thread. It may use only the path and the parameters of
  /// that request.
  public interface Reader {
    List<WriteSubject> read() throws JsonDecodeException;
  }

  /// For a route whose body cannot name a datacenter.
  public static WriteSubjects of(
      Predicate<ApiRequest> mayGiveUp, Function<ApiRequest, Reader> prepare) {
    return new WriteSubjects(
        mayGiveUp,
        _ -> true,
        request -> {
          Reader reader = prepare.apply(request);
          return () -> in(datacenter(request, ""), reader.read());
        });
  }

  /// For a route whose path and parameters name the subjects.
  public static WriteSubjects ofTarget(
      Predicate<ApiRequest> mayGiveUp, Function<ApiRequest, List<WriteSubject>> subjects) {
    return of(mayGiveUp, request -> () -> subjects.apply(request));
  }

  /// For a route whose body names subjects in the catalog.
  public static WriteSubjects ofBody(
      Predicate<ApiRequest> mayGiveUp, BodyDecoder.BodyReader<List<WriteSubject>> subjects) {
    return of(
        mayGiveUp,
        request -> {
          if (request.exchange().bodyLength() > MAX_EXAMINED_BYTES) {
            return () -> List.of(WriteSubject.ANY_NODE);
          }
          byte[] body = request.exchange().body();
          return () -> subjects.read(body);
        });
  }

  /// For a route whose body is a command of the catalog, and may name its datacenter.
  public static <C extends CatalogCommand> WriteSubjects ofCommand(
      Predicate<ApiRequest> mayGiveUp, BodyDecoder.BodyReader<RegisterBody<C>> reader) {
    return new WriteSubjects(
        mayGiveUp,
        _ -> true,
        request -> {
          byte[] body = request.exchange().body();
          return () -> {
            if (body.length > MAX_EXAMINED_BYTES) {
              return possibleDatacenters(request, body).map(WriteSubject.ANY_NODE::in).toList();
            }
            RegisterBody<C> parsed = reader.read(body);
            return in(datacenter(request, parsed.datacenter()), WriteSubject.of(parsed.command()));
          };
        });
  }

  /// Exempts the other writes from the measurement of their delay.
  public WriteSubjects timedIf(Predicate<ApiRequest> test) {
    return new WriteSubjects(mayGiveUp, test, prepare);
  }

  /// Does not parse, so a match may be a nested field, and the parameters may still apply.
  private static Stream<String> possibleDatacenters(ApiRequest request, byte[] body) {
    Stream<String> named =
        DATACENTER_FIELD
            .matcher(new String(body, StandardCharsets.ISO_8859_1))
            .results()
            .map(it -> it.group(1));
    return Stream.concat(Stream.of(datacenter(request, "")), named)
        .distinct()
        .limit(MAX_POSSIBLE_DATACENTERS);
  }

  /// The datacenter in which a write runs. The routes of one agent ignore the parameter.
  private static String datacenter(ApiRequest request, String ofBody) {
    String named = ofBody.isEmpty() ? request.head().datacenter() : ofBody;
    return named.isEmpty() || request.route().concernsOneAgent()
        ? request.api().config().datacenter()
        : named;
  }

  private static List<WriteSubject> in(String datacenter, List<WriteSubject> subjects) {
    return subjects.stream().map(it -> it.in(datacenter)).toList();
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
