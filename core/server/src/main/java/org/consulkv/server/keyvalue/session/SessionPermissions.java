package org.consulkv.server.keyvalue.session;

import java.util.List;
import java.util.Optional;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.LockProtection;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOwner;
import org.consulkv.state.session.SessionOwner.Scope;
import org.consulkv.state.session.SessionQueries;

/// The permissions for sessions that exist. Ids are as the client wrote them.
///
/// The rule for a session's node separates tenants only if they have different nodes. All agentless
/// tenants have the virtual node, so only the owner of a session there may renew or destroy it,
/// acquire or release a lock with it, or bind a prepared query to it. On every node,
/// [LockProtection] also guards the locks of a session that is destroyed.
///
/// The owner cannot be just a token, because tokens rotate while a lock is held. Nor can it be a
/// policy or role, because tenants share those. So a caller is the owner if one of these holds:
///
/// - it has the creator's token, or one with the same rules;
/// - it may write all services that the creator's rules named. If they named none, it may write all
///   keys and prefixes of services that the creator could. Tenants may share these rules, so it
///   must also be able to [write the locked keys][LockProtection];
/// - it may write the sessions of all nodes, as an operator does.
///
/// A session has no stored owner if it was created without ACLs or by an old release. It then
/// belongs to any token that may write the keys that it has locked.
public final class SessionPermissions {
  /// Bound the size of a session. Beyond them, only a token with the same rules is a successor.
  private static final int MAX_SCOPES = 16;

  private static final int MAX_SCOPE_CHARS = 1_024;

  private static final String SIDECAR = "-sidecar-proxy";

  private static final Permission ANY_SESSION =
      Permission.of(Resource.SESSION, Access.WRITE)
          .deniedWith(
              Denial.PHRASE
                  + ": the session belongs to another service or token. Use a token of its creator,"
                  + " or one with 'session:write' on all nodes");

  private SessionPermissions() {}

  /// Acquires or releases a lock with a session, or binds a query to it. A missing session needs no
  /// permission, so the operation must also ask [#needsCurrentState].
  public static Permission toUse(Context context, String id) {
    return isRestricted(context)
            && find(context, id).filter(session -> isForeign(context, session)).isPresent()
        ? ANY_SESSION
        : Permission.NONE;
  }

  /// Renews or destroys a session. It never moves to another node, and its id is never used again.
  static Permission toWrite(Context context, String id) {
    return find(context, id)
        .map(session ->
            Permission.of(Resource.SESSION, Access.WRITE, session.node())
                .concealingName()
                .and(toUse(context, id)))
        .orElse(Permission.NONE);
  }

  /// Whether [#toUse] depends on data that a new leader may not have applied yet: the session, or
  /// its locks.
  public static boolean needsCurrentState(Context context, String id) {
    return isRestricted(context)
        && SessionId.parse(id).isPresent()
        && find(context, id)
            .map(session -> isVirtual(context, session) && !isCreator(context, session))
            .orElse(true);
  }

  static Optional<Session> find(Context context, String id) {
    return SessionId.parse(id)
        .flatMap(known -> SessionQueries.info(context.snapshot(), WatchSet.NONE, known).value());
  }

  /// The owner of the caller's new sessions; empty without ACLs. Only those on the virtual node
  /// need scopes.
  static Optional<SessionOwner> asOwner(Caller creator, boolean isVirtual) {
    Authorizer rules = creator.authorizer();
    return creator.accessor().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SessionOwner(
                creator.accessor(), rules.rulesDigest(), isVirtual ? scopes(rules) : List.of()));
  }

  private static List<Scope> scopes(Authorizer creator) {
    List<Rule> written =
        creator.rules().stream()
            .filter(rule -> rule.resource() == Resource.SERVICE || rule.resource() == Resource.KEY)
            .filter(rule -> rule.access() == Access.WRITE && !isOfOwnSidecar(rule, creator))
            .toList();
    List<Rule> services =
        written.stream()
            .filter(rule -> rule.resource() == Resource.SERVICE && !rule.prefix())
            .toList();
    List<Rule> chosen = services.isEmpty() ? written : services;
    if (chosen.size() > MAX_SCOPES
        || chosen.stream().mapToInt(rule -> rule.name().length()).sum() > MAX_SCOPE_CHARS) {
      return List.of();
    }
    return chosen.stream()
        .sorted()
        .map(rule ->
            new Scope(
                rule.resource() == Resource.KEY ? SessionOwner.Kind.KEY : SessionOwner.Kind.SERVICE,
                rule.name(),
                rule.prefix()))
        .toList();
  }

  /// A service identity adds this rule, which a policy for the same service need not have.
  private static boolean isOfOwnSidecar(Rule rule, Authorizer creator) {
    String name = rule.name();
    return rule.resource() == Resource.SERVICE
        && name.endsWith(SIDECAR)
        && creator
            .rules()
            .contains(
                Rule.exact(
                    Resource.SERVICE,
                    name.substring(0, name.length() - SIDECAR.length()),
                    Access.WRITE));
  }

  private static boolean isRestricted(Context context) {
    return !context.caller().has(ANY_SESSION);
  }

  private static boolean isVirtual(Context context, Session session) {
    return AgentlessNode.is(context.snapshot(), session.node());
  }

  private static boolean isForeign(Context context, Session session) {
    Caller caller = context.caller();
    return isVirtual(context, session)
        && !isCreator(context, session)
        && !(Optional.ofNullable(session.owner())
                .map(owner -> hasScopes(caller, owner))
                .orElse(true)
            && LockProtection.mayWriteLocks(caller, context.snapshot(), session));
  }

  private static boolean isCreator(Context context, Session session) {
    return Optional.ofNullable(session.owner())
        .filter(owner -> LockProtection.isCreator(context.caller(), owner))
        .isPresent();
  }

  private static boolean hasScopes(Caller caller, SessionOwner owner) {
    return !owner.scopes().isEmpty()
        && owner.scopes().stream().allMatch(scope -> caller.has(toWrite(scope)));
  }

  private static Permission toWrite(Scope scope) {
    Resource resource =
        switch (scope.kind()) {
          case SERVICE -> Resource.SERVICE;
          case KEY -> Resource.KEY;
        };
    return scope.prefix()
        ? Permission.under(resource, Access.WRITE, scope.name())
        : Permission.of(resource, Access.WRITE, scope.name());
  }
}
