package org.consulkv.http.txn;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import org.consulkv.http.catalog.CatalogJson;
import org.consulkv.http.kv.KvJson;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.txn.TxnPermissions;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.txn.TxnOutcome;

/// Writes the outcomes of transactions as JSON, without the results that the caller may not read.
final class TxnJson {
  private static final int RESULT_BYTES = 128;

  private TxnJson() {}

  /// Writes the outcome of a transaction with writes.
  static void written(JsonGenerator json, TxnOutcome outcome, Authorizer caller)
      throws IOException {
    json.writeStartObject();
    outcome(json, outcome, caller);
    json.writeEndObject();
  }

  /// Writes the outcome of a read-only transaction, for which Consul adds the fields of a query.
  static void read(JsonGenerator json, TxnOutcome outcome, Authorizer caller, long index)
      throws IOException {
    json.writeStartObject();
    outcome(json, outcome, caller);
    json.writeNumberField("Index", index);
    json.writeNumberField("LastContact", 0);
    json.writeBooleanField("KnownLeader", true);
    json.writeStringField("ConsistencyLevel", "");
    json.writeBooleanField("NotModified", false);
    json.writeNumberField("Backend", 0);
    json.writeEndObject();
  }

  /// Estimates the length of the body, so that a long one is not encoded on the event loop first.
  /// It stops counting when the body has to be streamed anyway.
  static long expectedBytes(TxnOutcome outcome, Authorizer caller) {
    long[] bytes = {RESULT_BYTES};
    if (outcome instanceof TxnOutcome.Committed committed) {
      TxnPermissions.forEachReadable(
          caller,
          committed,
          result -> {
            bytes[0] += RESULT_BYTES;
            if (result instanceof TxnOutcome.KvResult(var entry, _)) {
              bytes[0] += entry.key().encoded().length() + entry.value().length() * 4L / 3;
            }
            return bytes[0] <= HttpLimits.WHOLE_ANSWER_BYTES;
          });
    }
    return bytes[0];
  }

  private static void outcome(JsonGenerator json, TxnOutcome outcome, Authorizer caller)
      throws IOException {
    switch (outcome) {
      case TxnOutcome.Committed committed -> {
        Boolean succeeded = committed.succeeded();
        json.writeArrayFieldStart("Results");
        TxnPermissions.forEachReadable(
            caller,
            committed,
            result -> {
              result(json, result);
              return true;
            });
        json.writeEndArray();
        json.writeNullField("Errors");
        if (succeeded != null) {
          json.writeBooleanField("Succeeded", succeeded);
        }
      }
      case TxnOutcome.RolledBack(List<TxnOutcome.Failure> failures) -> {
        json.writeNullField("Results");
        json.writeArrayFieldStart("Errors");
        for (TxnOutcome.Failure failure : failures) {
          json.writeStartObject();
          json.writeNumberField("OpIndex", failure.operation());
          json.writeStringField("What", failure.reason());
          json.writeEndObject();
        }
        json.writeEndArray();
      }
    }
  }

  private static void result(JsonGenerator json, TxnOutcome.Result result) throws IOException {
    json.writeStartObject();
    switch (result) {
      case TxnOutcome.KvResult(var entry, var details) -> {
        json.writeFieldName("KV");
        KvJson.entry(json, entry, details);
      }
      case TxnOutcome.MissingKeyResult(Key key) -> {
        json.writeFieldName("KV");
        KvJson.entry(json, new KvEntry(key, Bytes.EMPTY, 0, 0, null, 0, 0));
      }
      case TxnOutcome.NodeResult(var node) -> {
        json.writeFieldName("Node");
        CatalogJson.node(json, node);
      }
      case TxnOutcome.ServiceResult(var service) -> {
        json.writeFieldName("Service");
        CatalogJson.service(json, service, false);
      }
      case TxnOutcome.CheckResult(var check) -> {
        json.writeFieldName("Check");
        CatalogJson.check(json, check, false);
      }
    }
    json.writeEndObject();
  }
}
