package org.consulkv.server.keyvalue.txn;

import org.consulkv.base.binary.Bytes;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.keyvalue.kv.KeyHealthJson;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.txn.TxnOutcome;
import tools.jackson.core.JsonGenerator;

/// Writes the outcomes of transactions as JSON.
public final class TxnJson {
  private static final int RESULT_BYTES = 128;

  private TxnJson() {}

  /// Writes the outcome of a transaction with writes.
  public static void written(JsonGenerator json, TxnResult outcome) {
    json.writeStartObject();
    outcome(json, outcome);
    json.writeEndObject();
  }

  /// Writes the outcome of a read-only transaction, for which Consul adds the fields of a query.
  public static void read(JsonGenerator json, TxnResult outcome, long index) {
    json.writeStartObject();
    outcome(json, outcome);
    json.writeNumberProperty("Index", index);
    json.writeNumberProperty("LastContact", 0);
    json.writeBooleanProperty("KnownLeader", true);
    json.writeStringProperty("ConsistencyLevel", "");
    json.writeBooleanProperty("NotModified", false);
    json.writeNumberProperty("Backend", 0);
    json.writeEndObject();
  }

  /// Estimates the length of the body, so that a long one is not encoded on the event loop first.
  /// It stops counting above the limit.
  public static long expectedBytes(TxnResult outcome, long limitBytes) {
    long[] bytes = {RESULT_BYTES};
    outcome.forEach(result -> {
      bytes[0] += RESULT_BYTES;
      if (result instanceof TxnOutcome.KvResult(var entry, _, var health)) {
        bytes[0] += entry.key().encoded().length() + entry.value().length() * 4L / 3;
        bytes[0] += KeyHealthJson.briefBytes(health);
      }
      return bytes[0] <= limitBytes;
    });
    return bytes[0];
  }

  private static void outcome(JsonGenerator json, TxnResult outcome) {
    if (outcome.isCommitted()) {
      Boolean succeeded = outcome.succeeded();
      json.writeArrayPropertyStart("Results");
      outcome.forEach(result -> {
        result(json, result);
        return true;
      });
      json.writeEndArray();
      json.writeNullProperty("Errors");
      if (succeeded != null) {
        json.writeBooleanProperty("Succeeded", succeeded);
      }
    } else {
      json.writeNullProperty("Results");
      json.writeArrayPropertyStart("Errors");
      for (TxnOutcome.Failure failure : outcome.failures()) {
        json.writeStartObject();
        json.writeNumberProperty("OpIndex", failure.operation());
        json.writeStringProperty("What", failure.reason());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
  }

  private static void result(JsonGenerator json, TxnOutcome.Result result) {
    json.writeStartObject();
    switch (result) {
      case TxnOutcome.KvResult(var entry, var details, var health) -> {
        json.writeName("KV");
        KvJson.entry(json, entry, details, health);
      }
      case TxnOutcome.MissingKeyResult(Key key) -> {
        json.writeName("KV");
        KvJson.entry(json, new KvEntry(key, Bytes.EMPTY, 0, 0, null, 0, 0));
      }
      case TxnOutcome.NodeResult(var node) -> {
        json.writeName("Node");
        CatalogJson.NODE.write(json, node);
      }
      case TxnOutcome.ServiceResult(var service) -> {
        json.writeName("Service");
        CatalogJson.STORED_SERVICE.write(json, service);
      }
      case TxnOutcome.CheckResult(var check) -> {
        json.writeName("Check");
        CatalogJson.STORED_CHECK.write(json, check);
      }
    }
    json.writeEndObject();
  }
}
