package org.consulkv.http.txn;

import java.util.List;
import org.consulkv.http.audit.AuditResources;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Routes;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.node.metrics.Metrics.Sample;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.txn.ResultSize;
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
    routes.at("/v1/txn").on("PUT", Guard.DECIDED_BY_ENDPOINT, this::put, maxBodyBytes);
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
      write(call, transaction, body.length);
    }
  }

  private void write(ApiCall call, TxnCommand transaction, long requestBytes) {
    routing.require(call);
    Authorizer caller = call.authorizer();
    Snapshot snapshot = reading.snapshot();
    List<Failure> denied = new TxnPermissions(caller, snapshot).denied(transaction);
    if (!denied.isEmpty()) {
      call.caller().audit().denied();
      answerWrite(call, new TxnOutcome.RolledBack(denied), caller);
      return;
    }
    // After the commit it would be too late to refuse the results, or to ask for a stream.
    if (ResultSize.mayExceed(HttpLimits.WHOLE_ANSWER_BYTES, snapshot, transaction, requestBytes)) {
      Response.requireRoom();
      if (call.exchange().returnForStreaming()) {
        return;
      }
    }
    call.follow(
        transactions.write(caller, transaction, call.caller()::accessor),
        outcome -> answerWrite(call, outcome, caller));
  }

  private static void answerWrite(ApiCall call, TxnOutcome outcome, Authorizer caller) {
    call.json(
        call.reply(status(outcome)),
        TxnJson.expectedBytes(outcome, caller),
        json -> TxnJson.written(json, outcome, caller));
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
          Authorizer caller = call.authorizer();
          List<Failure> denied = new TxnPermissions(caller, snapshot).denied(transaction);
          if (!denied.isEmpty()) {
            call.caller().audit().denied();
          }
          TxnOutcome outcome =
              denied.isEmpty()
                  ? transactions.read(snapshot, transaction)
                  : new TxnOutcome.RolledBack(denied);
          readTime.record(System.nanoTime() - startNanos);
          call.json(
              reading.leaderHeaders(call.reply(status(outcome)), options).readOnly(),
              TxnJson.expectedBytes(outcome, caller),
              json -> TxnJson.read(json, outcome, caller, NO_INDEX));
        });
  }

  private static int status(TxnOutcome outcome) {
    return switch (outcome) {
      case TxnOutcome.Committed _ -> 200;
      case TxnOutcome.RolledBack _ -> 409;
    };
  }
}
