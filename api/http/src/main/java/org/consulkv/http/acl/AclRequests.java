package org.consulkv.http.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.http.audit.AuditResources;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Headers;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ReadResult;
import org.consulkv.ports.Clock;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Denial;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// The steps that all endpoints of access control share: check the caller, then read or write.
///
/// Threading: thread-safe.
final class AclRequests {
  static final String NOT_FOUND = "ACL not found";

  static final Guard READ =
      Guard.rule(
          "acl:read",
          call -> {
            if (!call.authorizer().allows(Resource.ACL, Access.READ)) {
              throw new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE);
            }
          });

  private final ReadHandler reading;
  private final RequestRouting placement;
  private final Clock clock;

  AclRequests(ReadHandler reading, RequestRouting placement, Clock clock) {
    this.reading = reading;
    this.placement = placement;
    this.clock = clock;
  }

  /// Decodes the body of a request.
  interface Decoder<T> {
    T read(byte[] body) throws JsonDecodeException;
  }

  /// The decoded body of a request.
  ///
  /// @param failure the beginning of the error about a malformed one
  static <T> T body(ApiCall call, Decoder<T> decoder, String failure) {
    try {
      return decoder.read(call.body());
    } catch (JsonDecodeException e) {
      throw badRequest(failure + ": " + e.getMessage());
    }
  }

  static ApiException badRequest(String message) {
    return ApiCall.badRequest("Bad request: " + message);
  }

  /// That there is no such token.
  static ApiException notFound() {
    return new ApiException(ErrorKind.FORBIDDEN, NOT_FOUND);
  }

  /// The id that a path ends with.
  ///
  /// @param failure the beginning of the error about a malformed one
  static AclId id(String text, String failure) {
    return AclId.parse(text)
        .orElseThrow(() -> new ApiException(ErrorKind.REFUSED, failure + ": " + AclId.MALFORMED));
  }

  /// Returns the rest of the path after the route, which must not be empty.
  static String required(ApiCall call, String what) {
    String rest = call.restText();
    if (rest.isEmpty()) {
      throw badRequest("Missing " + what);
    }
    return rest;
  }

  /// A write to a path that ends with a slash instead of an id creates an entry.
  static Route.Endpoint createOrUpdate(Route.Endpoint create, Route.Endpoint update) {
    return call -> (call.restText().isEmpty() ? create : update).answer(call);
  }

  Snapshot state() {
    return reading.snapshot();
  }

  static boolean mayWrite(Authorizer caller) {
    return caller.allows(Resource.ACL, Access.WRITE);
  }

  /// Answers a question of a caller that may read everything in the answer.
  <T> void read(ApiCall call, BlockingQuery<ReadResult<T>> query) {
    read(call, query, ResultFilter.none());
  }

  /// @param filter removes what the caller may not read
  <T> void read(ApiCall call, BlockingQuery<ReadResult<T>> query, ResultFilter<T> filter) {
    reading.answer(call, reading.options(call), query, filter);
  }

  /// Answers with the token that the request is made with, or that there is none. Needs no
  /// permission, because the caller has the secret. Only a valid token can wait for changes.
  void readOwnToken(ApiCall call) {
    placement.require(call);
    ReadOptions options = reading.options(call);
    reading.afterBarrier(
        call,
        options,
        () -> {
          Indexed<Optional<Token>> found =
              AclQueries.tokenBySecret(state(), WatchSet.NONE, call.effectiveToken());
          Optional<Token> valid = found.value().filter(token -> !token.isExpired(clock.now()));
          if (valid.isPresent() && options.blocks()) {
            reading.awaitOwnToken(
                call,
                options,
                new TokenReads.BySecret(call.effectiveToken(), clock, call.pretty()));
            return;
          }
          Response reply =
              reading.queryHeaders(
                  call.reply(valid.isPresent() ? 200 : 403), options, found.index());
          if (valid.isPresent()) {
            call.json(reply, json -> AclJson.token(json, TokenView.of(state(), valid.get(), true)));
          } else {
            call.send(reply.headerLines(Headers.PLAIN_TEXT).body(NOT_FOUND.getBytes(UTF_8)));
          }
        });
  }

  /// Writes with the leader's present state, which the caller's permissions are checked with again.
  ///
  /// @param then answers with what was written
  <T> void write(ApiCall call, Supplier<CompletableFuture<T>> write, Consumer<T> then) {
    afterBarrier(
        call,
        () -> {
          call.authorize();
          call.follow(
              write.get(),
              written -> {
                if (written instanceof AclEntry entry) {
                  call.auditResources(() -> List.of(AuditResources.of(entry)));
                }
                then.accept(written);
              });
        });
  }

  void delete(ApiCall call, Supplier<CompletableFuture<Void>> delete) {
    write(call, delete, _ -> call.json(json -> json.writeBoolean(true)));
  }

  /// Runs the step with the leader's present state.
  void afterBarrier(ApiCall call, Runnable step) {
    placement.require(call);
    reading.afterBarrier(call, ReadOptions.PLAIN, step);
  }
}
