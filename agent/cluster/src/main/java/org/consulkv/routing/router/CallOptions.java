package org.consulkv.routing.router;

import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.view.Provenance;

/// The token and the datacenter of a remote operation, and how recent the state must be.
///
/// @param token the secret; empty for none
/// @param datacenter empty for this one
/// @param query ignored unless the operation [is a query][Operation#isQuery]
/// @param known the provenance of the answer that the caller has. A server whose state is older
///   catches up first, and a blocking query does not wait if the timeline or the permissions are no
///   longer those
/// @param needsLeader whether a server that has lost its leader fails the call, also while it waits
/// @param holds whether the call waits up to `rpc_hold_timeout` for a server that can answer;
///   otherwise it tries each one once
public record CallOptions(
    String token,
    String datacenter,
    QueryOptions query,
    Provenance known,
    boolean needsLeader,
    boolean holds) {

  /// For a write, or a linearizable read that does not block.
  public static CallOptions of(String token) {
    return of(token, QueryOptions.DEFAULT);
  }

  public static CallOptions of(String token, QueryOptions query) {
    return new CallOptions(token, "", query, Provenance.NONE, false, true);
  }

  public CallOptions in(String otherDatacenter) {
    return new CallOptions(token, otherDatacenter, query, known, needsLeader, holds);
  }

  public CallOptions withoutHolding() {
    return new CallOptions(token, datacenter, query, known, needsLeader, false);
  }

  /// Names the server process that has answered this agent's last wait; see [Timelines].
  public CallOptions after(long process) {
    return new CallOptions(
        token, datacenter, query, known.withProcess(process), needsLeader, holds);
  }

  @Override
  public String toString() {
    return "CallOptions[" + datacenter + ", " + query + "]";
  }
}
