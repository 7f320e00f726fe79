package org.consulkv.routing.operation;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.RequirePermission;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.view.Provenance;

/// Decides whether a server accepts a remote operation at all, wherever it then runs.
///
/// Threading: thread-safe.
final class OperationAdmission {
  private final Server server;
  private final RpcMethods methods;
  private final CallWorkers workers;

  OperationAdmission(Server server, RpcMethods methods, CallWorkers workers) {
    this.server = server;
    this.methods = methods;
    this.workers = workers;
  }

  /// Completes if the token of a long request has the permission that its decoding needs.
  CompletableFuture<CallerId> beforeDecoding(
      RemoteOperation<?, ?> declared, Permission permitted, String token, RpcPeer peer) {
    Charge charge = // a denial here never reaches the limit in admit
        declared.has(Trait.UNLIMITED)
            ? Charge.exempt()
            : Charge.limited(declared.method().name(), true);
    Envelope envelope = workers.envelope(token, peer).with(charge.countedElsewhere());
    Provenance arrival = server.provenance(null);
    return OperationExecutor.reportingRevocation(
        server,
        server.gateway().execute(envelope, new RequirePermission(permitted)),
        token,
        arrival);
  }

  /// Applies what every server on the way of a call must, also one that only forwards it: the audit
  /// log, the guard and the request limit. The limit is for other agents.
  <O extends Operation, T> CompletableFuture<T> admit(
      Call<O, ?> call, Function<AuditTrail, CompletableFuture<T>> next) {
    RemoteOperation<O, ?> declared = call.declared();
    O operation = call.operation();
    RpcPeer peer = call.origin().peer();
    if (call.origin().asServer()) {
      return next.apply(AuditTrail.NONE);
    }
    String method = declared.method().name();
    Function<AuditTrail, CompletableFuture<T>> checked =
        trail -> {
          declared.guard.check(operation, peer, trail);
          if (call.origin().isSelf() || declared.has(Trait.UNLIMITED)) {
            return next.apply(trail);
          }
          Envelope arrival =
              Envelope.of("", peer, workers.of(peer))
                  .ignoringToken(true)
                  .with(Charge.limited(method, !operation.isQuery()));
          return server.gateway().authenticate(arrival).thenCompose(_ -> next.apply(trail));
        };
    if (declared.has(Trait.UNAUDITED)) {
      return checked.apply(AuditTrail.NONE);
    }
    String name = declared.auditName.apply(operation);
    var event =
        new CallAudit.Call(method, name, peer, call.options().token(), operation::resources);
    return name.equals(RemoteOperation.READ)
        ? methods.audit().runRead(event, checked)
        : methods.audit().run(event, checked);
  }
}
