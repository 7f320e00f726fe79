package org.consulkv.server.engine.operation;

import java.util.List;
import java.util.Optional;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.permission.Permission;

/// A request of a caller, independent of its protocol. Implement it as a record in the package of
/// its capability. Its components are plain data, so that any agent can build and send it; it gets
/// the objects of a server from [Context#capability].
public sealed interface Operation permits Read, Action {
  /// Checks the request itself. It runs before authorization, so it must be cheap and reveal
  /// nothing about the state.
  ///
  /// @throws ApiException if the request is invalid
  default void validate() {}

  /// The permission without which the operation does not run. [Permission#NONE] needs a reason: the
  /// result is filtered, or [Action#run] authorizes parts one by one.
  Permission permission(Context context);

  /// The servers that may run the operation.
  default Placement placement() {
    return !usesState()
        ? Placement.ANY_SERVER
        : isQuery() ? Placement.HEALTHY_SERVER : Placement.LEADER;
  }

  /// Whether a secondary datacenter must forward the operation, because the primary one owns its
  /// data.
  default boolean belongsToPrimary(Context context) {
    return false;
  }

  /// The data of the primary datacenter on which the result depends. A secondary one does not run
  /// the operation before it has that data; see [Replication].
  default Optional<Replication.Data> replicatedData(Context context) {
    return Optional.empty();
  }

  /// Whether the operation reports the state, which must then be as recent as the caller asks.
  boolean isQuery();

  /// Whether the operation passes the rate limit of its token: heartbeats, whose refusal would end
  /// sessions or fail checks, and what an operator needs to remove a limit. What it writes to the
  /// log is still limited: see [Action#isOneWrite].
  default boolean isEssential(Context context) {
    return false;
  }

  /// Whether the operation runs at once while a server is overloaded, and even if its caller has
  /// gone. Beyond the essential ones, that is for bad news, for a write that gives something up,
  /// and for a holder's wait on its lock. Its HTTP route must not call it ordinary then.
  default boolean hasPriority(Context context) {
    return isEssential(context);
  }

  /// The objects that the request concerns, as `kind:name` for the audit log, without values and
  /// secrets. Empty if the path of the HTTP request names them.
  default List<String> resources() {
    return List.of();
  }

  /// Whether its server may wait for other datacenters, so that a slow answer is no sign of a
  /// failing server.
  default boolean mayFailOver() {
    return false;
  }

  /// False if the operation concerns only this server, and so also runs without a valid state.
  default boolean usesState() {
    return true;
  }
}
