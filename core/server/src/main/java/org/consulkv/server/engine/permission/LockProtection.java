package org.consulkv.server.engine.permission;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Command;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionOwner;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;

/// Keeps tenants that share a `session` or `service` rule from freeing each other's locks.
///
/// A `session` rule permits destroying any session of a node. A session of the virtual node also
/// ends when a check that it depends on fails, is replaced or is removed, which a `service` rule
/// can permit. So a caller other than the session's creator must also be able to write the keys
/// that it has locked. [#authorize] decides that for a command, whichever operation has produced
/// it. The creator is exempt because others can lock their own keys with its session.
///
/// A session that depends on a service which its creator may not write is not protected from that
/// service's writers. Otherwise anybody could keep a foreign instance from deregistering.
///
/// The session may acquire another lock while the command waits. So the command carries the
/// [locks][AuthorizedCommand#locksOf] that were authorized, and apply refuses it if they have
/// changed.
public final class LockProtection {
  /// Bounds the work for each request. Beyond it, the caller must be able to write all keys.
  private static final int MAX_TESTED_LOCKS = 4_096;

  private static final Permission ALL_KEYS =
      Permission.of(Resource.KEY, Access.WRITE)
          .deniedWith(
              Denial.PHRASE
                  + ": this would end a session of another token, which has locked keys that this"
                  + " token may not write. Use a token of its creator, or one with 'key:write' on"
                  + " those keys");

  private LockProtection() {}

  /// Returns the conditions under which the command may be applied; empty for almost all.
  ///
  /// @throws PermissionDeniedException if it may free a lock that the caller must not
  public static List<Ownership> authorize(Caller caller, StateView state, Command command) {
    if (!(command instanceof SessionCommand.Destroy
            || command instanceof CatalogCommand.Deregister
            || command instanceof AgentlessCommand
            || command instanceof TxnCommand)
        || caller.has(ALL_KEYS)) {
      return List.of();
    }
    List<Session> foreign =
        endedBy(command, state)
            .filter(session -> !isCreator(caller, session))
            .filter(HashTables.distinctBy(Session::id))
            .toList();
    if (!foreign.stream().allMatch(session -> mayWriteLocks(caller, state, session))) {
      caller.require(ALL_KEYS);
    }
    return foreign.stream().map(session -> AuthorizedCommand.locksOf(state, session.id())).toList();
  }

  /// Whether the caller has the creator's token, or one with the same rules.
  public static boolean isCreator(Caller caller, SessionOwner owner) {
    return owner.accessor().equals(caller.accessor())
        || owner.rulesDigest() == caller.authorizer().rulesDigest();
  }

  private static boolean isCreator(Caller caller, Session session) {
    SessionOwner owner = session.owner();
    return owner != null && isCreator(caller, owner);
  }

  /// Whether the caller may write every key that the session has locked.
  public static boolean mayWriteLocks(Caller caller, StateView state, Session session) {
    var locks = state.all(KvTable.SESSION, session.id(), WatchSet.NONE);
    int tested = 0;
    for (var entry = locks.next(); entry != null; entry = locks.next()) {
      if (++tested > MAX_TESTED_LOCKS) {
        return caller.has(ALL_KEYS);
      }
      if (!caller.has(Permission.of(Access.WRITE, entry.key()))) {
        return false;
      }
    }
    return true;
  }

  /// The protected sessions that a command may end.
  private static Stream<Session> endedBy(Command command, StateView state) {
    return switch (command) {
      case SessionCommand.Destroy destroy ->
          state.first(SessionTable.ID, destroy.id(), WatchSet.NONE).stream();
      case CatalogCommand.Deregister removal when AgentlessNode.hasName(removal.node()) ->
          removal.serviceId().isEmpty()
              ? ofCheck(state, removal.checkId())
              : ofInstance(state, removal.serviceId());
      case AgentlessCommand.Deregister removal -> ofInstance(state, removal.serviceId());
      case AgentlessCommand.Register register ->
          Stream.concat(
              register.service().stream().flatMap(service -> ofInstance(state, service.id())),
              register.checks().stream().flatMap(check -> ofCheck(state, check.id())));
      case AgentlessCommand.Report report ->
          report.results().stream()
              .filter(it -> it.status().equals(Check.CRITICAL))
              .flatMap(it -> AgentlessCheck.find(state, it.ownId()).stream())
              .flatMap(check -> ofCheck(state, check.id()));
      case TxnCommand txn ->
          txn.operations().stream().filter(TxnOp::writes).flatMap(part -> endedBy(part, state));
      default -> Stream.empty();
    };
  }

  private static Stream<Session> endedBy(TxnOp part, StateView state) {
    return switch (part) {
      case TxnOp.ServiceOp(_, var service) when AgentlessNode.hasName(service.node()) ->
          ofInstance(state, service.id().isEmpty() ? service.name() : service.id());
      case TxnOp.CheckOp(_, var check) when AgentlessNode.hasName(check.node()) ->
          ofCheck(state, check.id());
      default -> Stream.empty();
    };
  }

  private static Stream<Session> ofInstance(StateView state, String id) {
    return state
        .all(CatalogTables.CHECK_NODE_SERVICE, AgentlessNode.scoped(id), WatchSet.NONE)
        .stream()
        .flatMap(check -> ofCheck(state, check.id()));
  }

  private static Stream<Session> ofCheck(StateView state, String id) {
    String service = Ownership.of(state, Ownership.Kind.CHECK, AgentlessNode.NAME, id).owner();
    return service == null
        ? Stream.empty()
        : CheckDependent.sessionsOf(state, id).stream().filter(it -> sharesService(it, service));
  }

  /// Whether the creator could write the service; true if its rules were not stored.
  private static boolean sharesService(Session session, String service) {
    SessionOwner owner = session.owner();
    return owner == null
        || owner.scopes().isEmpty()
        || owner.scopes().stream()
            .filter(scope -> scope.kind() == SessionOwner.Kind.SERVICE)
            .anyMatch(scope ->
                scope.prefix()
                    ? FoldedName.fold(service).startsWith(FoldedName.fold(scope.name()))
                    : FoldedName.same(service, scope.name()));
  }
}
