package org.consulkv.interop.rpc.method;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.transport.Snapshots;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.interop.takeover.ConsulCalls;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.interop.takeover.ConsulCalls.ConsulReply;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.ChargedOutput;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.routing.operation.LengthPrefixed;
import org.consulkv.routing.retry.RawRequest;
import org.consulkv.routing.retry.StreamedRequest;
import org.consulkv.server.cluster.operator.SnapshotArchive;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Admission;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.gateway.Routed;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Permission;
import org.jspecify.annotations.Nullable;

/// Saves or restores a snapshot. A save returns this project's own format, because Consul's cannot
/// hold all of the state, and the protocol has no place for a warning. Consul's command line
/// verifies only the layout and the checksums of an archive, which are the same in both.
///
/// Threading: thread-safe. Each exchange blocks a thread of its own.
final class SnapshotMethod implements Snapshots {
  private static final String NAME = "Snapshot";

  /// For each of the local and the other datacenters, whose tokens this server cannot check.
  private static final int MAX_RELAYS = 8;

  /// The buffers of the connection and of the archive's writer.
  private static final int BUFFER_BYTES = 256 << 10;

  private final Methods methods;
  private final Account toLeader = Account.ofSlots(MAX_RELAYS);
  private final Account toOthers = Account.ofSlots(MAX_RELAYS);

  SnapshotMethod(Methods methods) {
    this.methods = methods;
  }

  @Override
  public void exchange(Bytes request, InputStream archive, Snapshots.Receiver receiver)
      throws IOException {
    exchange(methods.arrived(NAME, request), archive, receiver);
  }

  void exchange(ConsulCall sent, InputStream archive, Snapshots.Receiver receiver)
      throws IOException {
    methods.requireHealthy();
    SnapshotRequest request = SnapshotRequest.decode(sent.request());
    var exchange = new Exchange(sent, request, archive);
    var done = new CompletableFuture<Boolean>();
    var event =
        new CallAudit.Call(
            NAME, request.restores() ? "restore" : "save", sent.agent(), request.token(), List::of);
    Function<AuditTrail, CompletableFuture<Boolean>> admit =
        trail -> {
          exchange.admit(trail);
          return done;
        };
    CallAudit audit = methods.agent.rpc().audit();
    var _ =
        (request.restores() ? audit.run(event, admit) : audit.runRead(event, admit))
            .exceptionally(exchange.outcome::completeExceptionally);
    try {
      exchange.outcome.join().send(receiver);
      done.complete(true);
    } catch (IOException | RuntimeException failure) {
      done.completeExceptionally(failure);
      throw failure;
    }
  }

  /// The rest of an exchange after the gateway, which may block.
  private interface Outcome {
    void send(Snapshots.Receiver receiver) throws IOException;
  }

  /// Threading: one stage of the gateway at a time.
  private final class Exchange {
    final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final ConsulCall sent;
    private final SnapshotRequest request;
    private final InputStream archive;

    Exchange(ConsulCall sent, SnapshotRequest request, InputStream archive) {
      this.sent = sent;
      this.request = request;
      this.archive = archive;
    }

    /// The guard denies a caller before its archive is relayed to the leader.
    void admit(AuditTrail trail) {
      Envelope envelope =
          Envelope.of(
                  request.token(),
                  CallerId.ofAddress(sent.agent().ip()),
                  Thread::startVirtualThread)
              .auditedBy(trail)
              .with(Charge.limited(NAME, request.restores()))
              .with(new Envelope.Target(request.datacenter(), methods.agent.router()::knows, false))
              .guardedBy(caller -> caller.require(Permission.ACL_WRITE));
      methods
          .server
          .gateway()
          .admit(
              envelope,
              Admission.of(
                  Placement.ANY_SERVER,
                  this::run,
                  this::redirected,
                  outcome::completeExceptionally));
    }

    private void run(Admitted admitted) {
      Gateway gateway = methods.server.gateway();
      if (request.restores()) {
        var restore =
            new SnapshotOperations.Restore(
                archive, methods.agent.config().process().spool(), false);
        follow(
            gateway.run(admitted, restore, QueryOptions.DEFAULT),
            _ -> to -> to.begin(Snapshots.reply("", 0, ReplicaStatus.Contact.NONE)));
      } else {
        long stateMark = OutputBudget.PROCESS.stateMark();
        QueryOptions options = request.stale() ? QueryOptions.STALE : QueryOptions.DEFAULT;
        follow(
            gateway.run(admitted, SnapshotOperations.Save.NATIVE, options),
            it -> to -> save(it.value().archive(), it.freshness(), stateMark, admitted, to));
      }
    }

    private <R extends @Nullable Object> void follow(
        CompletableFuture<Routed<R>> operation, Function<Routed.Answered<R>, Outcome> next) {
      AsyncErrors.whenDone(
          operation,
          (routed, failure) -> {
            switch (routed) {
              case null -> outcome.completeExceptionally(failure);
              case Routed.Answered<R> answered -> outcome.complete(next.apply(answered));
              case Routed.Redirected<R>(Redirect redirect) -> redirected(redirect);
            }
          });
    }

    /// An archive that this server has begun to read cannot go elsewhere.
    private void redirected(Redirect redirect) {
      if (request.restores() && redirect.motive() == Redirect.Motive.FAILED) {
        outcome.completeExceptionally(new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER));
      } else {
        outcome.complete(to -> relay(redirect.destination(), to));
      }
    }

    /// The archive is written from a state that becomes older while the caller reads.
    private void save(
        SnapshotArchive saved,
        Freshness freshness,
        long stateMark,
        Admitted admitted,
        Snapshots.Receiver to)
        throws IOException {
      OutputBudget.Charge charge =
          OutputBudget.PROCESS.chargeStream(
              admitted.caller().id(), BUFFER_BYTES, OutputBudget.Shared.ofState(stateMark));
      try {
        Bytes reply = Snapshots.reply("", saved.meta().index(), methods.contact(freshness));
        saved.writeTo(new ChargedOutput(to.begin(reply), charge));
      } finally {
        charge.end();
      }
    }

    private void relay(Destination destination, Snapshots.Receiver to) throws IOException {
      boolean isLeader = destination instanceof Destination.Leader;
      Bytes head =
          LengthPrefixed.of(
              ConsulCalls.SNAPSHOT.encodeRequest(
                  CallForwarder.next(sent, destination, methods.datacenter)));
      InputStream known = new ByteArrayInputStream(head.shared());
      CallerId caller = CallerId.ofAddress(sent.agent().ip());
      Account relays = isLeader ? toLeader : toOthers;
      if (!relays.tryReserve(caller, 1)) {
        throw new ApiException(
            ErrorKind.TOO_MANY_REQUESTS, "too many snapshots are in progress; try again later");
      }
      var whole =
          new StreamedRequest(
              ConsulCalls.SNAPSHOT.name(),
              request.restores() ? new SequenceInputStream(known, archive) : known);
      try (InputStream in =
          RawRequest.stream(
                  methods.agent.router(),
                  CallForwarder.role(sent, request.restores(), methods.agent),
                  destination,
                  whole,
                  Thread::startVirtualThread)
              .join()) {
        ConsulReply reply = ConsulCalls.SNAPSHOT.decodeResponse(LengthPrefixed.read(in));
        Bytes body = CallForwarder.body(reply);
        if (isLeader && request.restores()) {
          methods.agent.cluster().positions().reached(reply.applied()).join();
        }
        in.transferTo(to.begin(body));
      } catch (ApiException | CompletionException failure) {
        throw ErrorTexts.toRpc(failure);
      } finally {
        relays.release(caller, 1);
      }
    }
  }
}
