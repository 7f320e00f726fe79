package org.consulkv.server.keyvalue.session;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOutcome;
import org.consulkv.state.session.SessionQueries;

/// The operations on sessions. They need the permission for the session's node, and
/// [SessionPermissions] adds the owner. Ids are as the client wrote them.
public final class SessionOperations {
  private SessionOperations() {}

  /// Creates a session. Its TTL starts when the command has been applied.
  public record Create(NewSession session, NodeChoice choice)
      implements RetryableAction<SessionOutcome.Created> {
    public Create(NewSession session) {
      this(session, NodeChoice.GIVEN);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return choice.dependsOnNewerState(session);
    }

    @Override
    public Permission permission(Context context) {
      return Permission.of(
          Resource.SESSION, Access.WRITE, choice.node(session, context.snapshot()));
    }

    @Override
    public List<String> resources() {
      return List.of("node:" + session.node());
    }

    @Override
    public CompletableFuture<SessionOutcome.Created> run(Context context) {
      AuditTrail audit = context.caller().audit();
      NewSession placed = choice.place(session, context.snapshot());
      return context
          .capability(Sessions.class)
          .create(placed, context.caller(), context.proposer())
          .thenApply(created -> {
            audit.concerns(
                () -> List.of("node:" + placed.node(), "session:" + created.id().text()));
            return created;
          });
    }

    /// The timer needs no start, because each leader starts those of all sessions.
    @Override
    public SessionOutcome.Created resultOf(Outcome outcome, Context context) {
      return Sessions.expect(outcome, SessionOutcome.Created.class);
    }
  }

  /// Destroys a session and releases its locks. Succeeds if it does not exist.
  public record Destroy(String id) implements RetryableAction.WithoutResult {
    @Override
    public List<WriteSubject> subjects() {
      return List.of(WriteSubject.session(id).givenUp());
    }

    /// Others wait for its locks. The limit of its token has already counted its creation.
    @Override
    public boolean isEssential(Context context) {
      return SessionId.parse(id).isPresent() && SessionPermissions.find(context, id).isPresent();
    }

    @Override
    public Permission permission(Context context) {
      return SessionPermissions.toWrite(context, id);
    }

    /// A new leader may not have applied the session yet, and would ask for no permission.
    @Override
    public boolean needsCurrentState(Context context) {
      return SessionPermissions.find(context, id).isEmpty()
          || SessionPermissions.needsCurrentState(context, id);
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      // A missing session needs no permission, so its end must not be written to the log.
      return SessionId.parse(id).isPresent() && SessionPermissions.find(context, id).isEmpty()
          ? CompletableFuture.completedFuture(null)
          : context
              .capability(Sessions.class)
              .destroy(id, context.caller().id(), context.proposer());
    }

    @Override
    public void requireSuccess(Outcome outcome) {
      var _ = Sessions.expect(outcome, SessionOutcome.Destroyed.class);
    }
  }

  /// Restarts the TTL of a session, on the leader.
  public record Renew(String id) implements Action<Session> {
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public boolean isOneWrite() {
      return false; // the TTL is in the memory of the leader
    }

    @Override
    public Permission permission(Context context) {
      return SessionPermissions.toWrite(context, id);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<Session> run(Context context) {
      return CompletableFuture.completedFuture(
          context
              .capability(Sessions.class)
              .renew(id)
              .orElseThrow(() ->
                  new ApiException(ErrorKind.NOT_FOUND, "Session id '" + id + "' not found")));
    }
  }

  public interface SessionList extends Read<List<Session>> {
    ResultFilter<List<Session>> READABLE =
        ResultFilter.each(
            (caller, session) -> caller.allows(Resource.SESSION, Access.READ, session.node()),
            Resource.SESSION);

    @Override
    default Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    default ResultFilter<List<Session>> filter() {
      return READABLE;
    }
  }

  /// The session with this id, or none.
  public record Get(String id) implements SessionList {
    @Override
    public void validate() {
      if (SessionId.parse(id).isEmpty()) {
        throw new ApiException(ErrorKind.REFUSED, SessionId.MALFORMED);
      }
    }

    @Override
    public Indexed<List<Session>> evaluate(ReadContext context) {
      return SessionQueries.info(
              context.snapshot(), context.watches(), SessionId.parse(id).orElseThrow())
          .map(found -> found.stream().toList());
    }
  }

  /// The sessions of a node.
  public record OfNode(String node) implements SessionList {
    @Override
    public Indexed<List<Session>> evaluate(ReadContext context) {
      return SessionQueries.node(context.snapshot(), context.watches(), node);
    }
  }

  /// All sessions.
  public record All() implements SessionList {
    @Override
    public Indexed<List<Session>> evaluate(ReadContext context) {
      return SessionQueries.list(context.snapshot(), context.watches());
    }
  }
}
