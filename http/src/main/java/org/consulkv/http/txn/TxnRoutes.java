package org.consulkv.http.txn;

import java.util.List;
import org.consulkv.agent.metrics.Metrics.Sample;
import org.consulkv.http.ApiCall;
import org.consulkv.http.RequestRouting;
import org.consulkv.http.Routes;
import org.consulkv.http.access.Permission;
import org.consulkv.http.audit.AuditResources;
import org.consulkv.http.json.JsonDecodeException;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.txn.Transactions;
import org.consulkv.server.txn.TxnPermissions;
import org.consulkv.state.Snapshot;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.state.txn.TxnOutcome.Failure;

/// `/v1/txn`. A read-only transaction is handled as a read, with the parameters and headers of
/// reads.
public final class TxnRoutes {
  /// The index of a read-only transaction does not belong to a key, so clients cannot block on it.
  private static final long NO_INDEX = 1;

  private final ReadHandler reading;
  private final Transactions transactions;
  private final RequestRouting routing;
  private final TxnBody bodies;
  private final Sample readTime;

  public TxnRoutes(
      ReadHandler reading,
      Transactions transactions,
      RequestRouting routing,
      String datacenter,
      long maxValueBytes,
      Sample readTime) {
    this.readTime = readTime;
    this.reading = reading;
    this.transactions = transactions;
    this.routing = routing;
    bodies = new TxnBody(datacenter, maxValueBytes);
  }

  /// @param maxBodyBytes `limits.txn_max_req_len`
  public void addTo(Routes routes, long maxBodyBytes) {
    routes.at("/v1/txn").on("PUT", Permission.DECIDED_BY_ENDPOINT, this::put, maxBodyBytes);
  }

  private void put(ApiCall call) {
    byte[] body = call.body("txn_max_req_len");
    TxnCommand transaction;
    try {
      transaction = transactions.check(bodies.read(body, call.query().has("details")));
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Failed to parse body: " + e.getMessage());
    }
    call.auditResources(() -> transaction.operations().stream().map(AuditResources::of).toList());
    if (transaction.readOnly()) {
      read(call, transaction);
    } else {
      routing.require(call);
      TxnPermissions permissions = new TxnPermissions(call.caller(), reading.snapshot());
      List<Failure> denied = permissions.denied(transaction);
      if (!denied.isEmpty()) {
        call.auditDenial();
        TxnOutcome refused = new TxnOutcome.RolledBack(denied);
        call.json(call.reply(status(refused)), json -> TxnJson.written(json, refused));
        return;
      }
      call.follow(
          transactions.write(transaction, call::accessor).thenApply(permissions::readable),
          outcome ->
              call.json(call.reply(status(outcome)), json -> TxnJson.written(json, outcome)));
    }
  }

  private void read(ApiCall call, TxnCommand transaction) {
    long startNanos = System.nanoTime();
    ReadOptions options = reading.options(call);
    routing.require(call);
    reading.afterBarrier(
        call,
        options,
        () -> {
          Snapshot snapshot = reading.snapshot();
          TxnPermissions permissions = new TxnPermissions(call.caller(), snapshot);
          List<Failure> denied = permissions.denied(transaction);
          if (!denied.isEmpty()) {
            call.auditDenial();
          }
          TxnOutcome outcome =
              denied.isEmpty()
                  ? permissions.readable(transactions.read(snapshot, transaction))
                  : new TxnOutcome.RolledBack(denied);
          readTime.record(System.nanoTime() - startNanos);
          call.json(
              reading.leaderHeaders(call.reply(status(outcome)), options),
              json -> TxnJson.read(json, outcome, NO_INDEX));
        });
  }

  private static int status(TxnOutcome outcome) {
    return switch (outcome) {
      case TxnOutcome.Committed _ -> 200;
      case TxnOutcome.RolledBack _ -> 409;
    };
  }
}
