package org.consulkv.http.route;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiErrors.Progress;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.format.json.Json;

/// **Writes the response** to a request, so that it never claims less of an effect than the request
/// may have had.
///
/// Threading: the request's event loop, except the methods that send.
public final class Responder {
  private static final int SHORT_JSON_BYTES = 256;

  /// What a response would tell the client.
  enum State {
    /// The result of the present pass.
    EXECUTING,
    /// Nothing true: the pass only asks what has become of an earlier attempt.
    INQUIRING,
    /// The outcome of that attempt.
    REPLAYING,
    /// Nothing, because it has one.
    ANSWERED
  }

  /// What the response says in headers, besides its result.
  ///
  /// @param ignored the parameters without effect
  private record Notes(List<String> ignored, String warning, boolean isAgentless) {
    static final Notes NONE = new Notes(List.of(), "", false);
  }

  private final ApiRequest request;
  private volatile State state = State.EXECUTING;
  private volatile boolean hasChanged;
  private Notes notes = Notes.NONE;

  Responder(ApiRequest request) {
    this.request = request;
  }

  State state() {
    return state;
  }

  void enter(State next) {
    state = next;
  }

  /// Any thread.
  public boolean isAnswered() {
    return state == State.ANSWERED;
  }

  /// Records that a step may have changed something, so that no later error claims the opposite.
  /// [ApiRequest#run] and a successful [#reply] do that themselves.
  public void markChanged() {
    hasChanged = true;
  }

  public List<String> ignoredParameters() {
    return notes.ignored();
  }

  /// Names a parameter in [Headers#IGNORED_PARAMETERS].
  public void ignoreParameter(String name) {
    List<String> ignored = Stream.concat(notes.ignored().stream(), Stream.of(name)).toList();
    notes = new Notes(ignored, notes.warning(), notes.isAgentless());
  }

  /// Adds [Headers#WARNING] to the [#reply].
  public void warn(String text) {
    notes = new Notes(notes.ignored(), text, notes.isAgentless());
  }

  /// Adds [Headers#AGENTLESS] to the response, also to an error.
  public void markAgentless() {
    notes = new Notes(notes.ignored(), notes.warning(), true);
  }

  Response reply(int status) {
    RequestHead head = request.head();
    if (status < 400 && head.isWrite()) {
      markChanged(); // encoding the body can still fail
    }
    Response reply = head.api().reply(status, head.settings());
    reply.reportsWrite(head.isWrite()).sentTo(request.passes().callerId());
    if (!notes.warning().isEmpty()) {
      reply.header(Headers.WARNING, notes.warning());
    }
    return marked(reply);
  }

  void sendError(Throwable problem) {
    Progress progress = Progress.of(request, request.passes().wasAdmitted(), hasChanged);
    RequestHead head = request.head();
    send(
        marked(
            head.api()
                .failure(head.route(), head.methodName(), head.settings(), problem, progress)));
  }

  private Response marked(Response reply) {
    return notes.isAgentless() ? reply.header(Headers.AGENTLESS, "true") : reply;
  }

  /// The response to an inquiry must follow from the outcome of its write, because any other would
  /// suggest that nothing was changed.
  void send(Response reply) {
    switch (state) {
      case INQUIRING -> {
        reply.release();
        request.fail(new NoOutcomeException(false));
      }
      case REPLAYING -> deliver(reply.asReplay());
      case EXECUTING, ANSWERED -> deliver(reply);
    }
  }

  private void deliver(Response reply) {
    if (!notes.ignored().isEmpty()) {
      reply.header(Headers.IGNORED_PARAMETERS, String.join(", ", notes.ignored()));
    }
    state = State.ANSWERED;
    RequestHead head = request.head();
    request.passes().endTurn();
    request.exchange().send(reply.reportsWrite(head.isWrite()));
    if (head.origin() == null && !request.isPartOfAnother() && head.hasMethod()) {
      head.method().recorder().record(request.nanosHere(), reply.status());
    }
  }

  /// Responds with a JSON value. A long one is written again on another thread, into memory that
  /// counts as output.
  public void json(Response reply, Json.Content content) {
    Response.LongBody body = jsonBody(reply, content);
    if (reply.trySetShortBody(request.exchange().allocator(), SHORT_JSON_BYTES, body)) {
      send(reply);
    } else {
      request.follow(reply.encodeLongBody(body), this::send);
    }
  }

  /// Responds with a JSON value of any length. A long one is written again, while the client reads.
  ///
  /// @param source returns all memory that the content refers to, if the value is long
  public void json(
      Response reply,
      long expectedBytes,
      Supplier<OutputBudget.Shared> source,
      Json.Content content) {
    Response.LongBody body = jsonBody(reply, content);
    boolean isShort = reply.trySetShortBody(request.exchange().allocator(), expectedBytes, body);
    send(isShort ? reply : reply.longBody(body, source.get()));
  }

  private Response.LongBody jsonBody(Response reply, Json.Content content) {
    boolean pretty = request.head().pretty();
    reply.headerLines(Headers.JSON);
    return out -> Json.write(out, pretty, content);
  }
}
