package org.consulkv.interop.rpc.method;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.server.keyvalue.txn.TxnBody;
import org.consulkv.server.keyvalue.txn.TxnJson;
import org.consulkv.server.keyvalue.txn.TxnOperations;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.session.Session;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.SampleMetric;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Keys, transactions and sessions.
final class KvMethods {
  private static final Writer<List<Key>> ALL_KEYS = KvJson::keys;
  private static final Writer<List<Key>> KEYS = Answer.nilIfEmpty(ALL_KEYS);
  private static final Writer<List<Session>> SESSIONS = SessionJson.OF_CONSUL.list()::write;

  /// Consul's agents send neither field.
  private static final TxnBody.Extensions NO_EXTENSIONS =
      new TxnBody.Extensions() {
        @Override
        public Duration ttl(String text) {
          throw ApiException.refused("unknown field TTL");
        }

        @Override
        public Binding binding(JsonObject fields) {
          throw ApiException.refused("unknown field Binding");
        }
      };

  private KvMethods() {}

  static void addTo(Methods methods) {
    methods.read(
        "KVS.Get",
        "Entries",
        Answer.<KvEntry>orNil((json, entry) -> KvJson.entries(json, List.of(entry))),
        call -> new KvReads.Get(key(call.field("Key"))));
    methods.read(
        "KVS.List",
        "Entries",
        Answer.nilIfEmpty(KvJson::entries),
        call -> new KvReads.Entries(key(call.field("Key"))));
    methods.query("KVS.ListKeys", KvMethods::keys);
    long maxValueBytes = methods.agent.config().limits().kvMaxValueSize();
    methods
        .write("KVS.Apply", call -> write(call, maxValueBytes).thenApply(BooleanNode::valueOf))
        .accepting(maxValueBytes);
    addTransactions(methods, maxValueBytes);

    methods.write("Session.Apply", KvMethods::changeSession);
    methods.read(
        "Session.Get", "Sessions", SESSIONS, call -> new SessionOperations.Get(session(call)));
    methods.read("Session.List", "Sessions", SESSIONS, _ -> new SessionOperations.All());
    methods.read(
        "Session.NodeSessions",
        "Sessions",
        SESSIONS,
        call -> new SessionOperations.OfNode(call.required("Node")));
    methods.write("Session.Renew", KvMethods::renew).asHeartbeat();
  }

  private static Key key(JsonNode field) {
    return new Key(Call.bytes(field));
  }

  private static CompletableFuture<ObjectNode> keys(Call call) {
    Key prefix = key(call.field("Prefix"));
    Optional<Bytes> separator =
        Optional.of(Bytes.utf8(call.text("Seperator"))).filter(it -> !it.isEmpty());
    return call.read(
            new KvReads.Keys(prefix, separator), prefix.encoded().isEmpty() ? ALL_KEYS : KEYS)
        .thenApply(answer -> answer.as("Keys"));
  }

  private static CompletableFuture<Boolean> write(Call call, long maxValueBytes) {
    JsonNode entry = call.field("DirEnt");
    Key key = key(entry.path("Key"));
    Bytes value = Call.bytes(entry.path("Value"));
    long flags = WireDecoder.bits(entry.path("Flags"));
    long index = WireDecoder.bits(entry.path("ModifyIndex"));
    String session = entry.path("Session").asString("");
    KvWrites.requireSize(key, value, maxValueBytes);
    return switch (call.text("Op")) {
      case "set" -> put(call, new KvCommand.Set(key, value, flags));
      case "cas" -> put(call, new KvCommand.CompareAndSet(key, value, flags, index));
      case "lock" -> put(call, new KvCommand.Lock(key, value, flags, session));
      case "unlock" -> put(call, new KvCommand.Unlock(key, value, flags, session));
      case "delete" -> call.run(new KvWrites.Delete(key, false));
      case "delete-cas" -> call.run(new KvWrites.DeleteCas(key, index, ""));
      case "delete-tree" -> call.run(new KvWrites.Delete(key, true));
      default -> throw call.unknown("Op");
    };
  }

  private static CompletableFuture<Boolean> put(Call call, KvCommand.ValueWrite write) {
    return call.run(new KvWrites.Put(write))
        .thenApply(outcome -> !(outcome instanceof KvOutcome.Refused));
  }

  private static void addTransactions(Methods methods, long maxValueBytes) {
    AgentConfig config = methods.agent.config();
    Metrics.Sample readTime = methods.agent.metrics().sample(SampleMetric.TXN_READ);
    Method.Translation translation =
        call -> {
          var body =
              new TxnBody(
                  NO_EXTENSIONS, methods.datacenter, maxValueBytes, config.kv().txnMaxOps());
          TxnCommand transaction = transaction(call, body);
          long startNanos = System.nanoTime();
          // One that was rolled back has `Errors`, and is no failure.
          var outcome = call.run(new TxnOperations.Run(transaction));
          return call.answer(outcome, TxnJson::written)
              .exceptionallyCompose(failure ->
                  CompletableFuture.failedFuture(
                      !transaction.readOnly()
                              && !outcome.isCompletedExceptionally()
                              && outcome.join().isCommitted()
                          ? new ApiException(
                              ErrorKind.UNKNOWN_OUTCOME,
                              "the transaction was applied, but its results cannot be sent: read"
                                  + " less in a transaction that writes",
                              failure)
                          : failure))
              .thenApply(answer -> {
                if (transaction.readOnly()) {
                  readTime.record(System.nanoTime() - startNanos);
                }
                return answer.inline();
              });
        };
    methods.write("Txn.Apply", translation).accepting(config.limits().txnMaxReqLen());
    methods.query("Txn.Read", translation).accepting(config.limits().txnMaxReqLen());
  }

  private static TxnCommand transaction(Call call, TxnBody body) {
    ArrayNode operations = JsonNodeFactory.instance.arrayNode();
    for (JsonNode step : call.field("Ops")) {
      if (step.has("Session") || step.has("Intention")) {
        throw ApiException.refused("a transaction cannot contain sessions or intentions");
      }
      if (step.path("KV") instanceof ObjectNode kv
          && kv.remove("DirEnt") instanceof ObjectNode entry) {
        kv.set("Index", entry.get("ModifyIndex"));
        kv.setAll(entry.retain("Key", "Value", "Flags", "Session"));
      }
      operations.add(step);
    }
    WireDecoder.requireSize(
        operations, call.method.bodyBytes, TxnBody.maxValues(call.sent.request().length()));
    try {
      TxnCommand transaction = body.read(operations, false);
      if (!call.method.writes && !transaction.readOnly()) {
        throw ApiException.refused("a read-only transaction cannot contain writes");
      }
      return transaction;
    } catch (JsonDecodeException e) {
      throw Call.malformed(e);
    }
  }

  private static String session(Call call) {
    return call.text("SessionID").isEmpty() ? call.required("Session") : call.text("SessionID");
  }

  private static CompletableFuture<JsonNode> changeSession(Call call) {
    ObjectNode session = call.fields("Session");
    return switch (call.text("Op")) {
      case "create" -> {
        NewSession wanted =
            call.decode(
                withoutDefaults(session),
                fields -> SessionJson.REQUEST.readOver(NewSession.of(call.node("")), fields));
        yield call.run(new SessionOperations.Create(wanted))
            .thenApply(created -> StringNode.valueOf(created.id().text()));
      }
      case "destroy" ->
          call.run(new SessionOperations.Destroy(Call.required(session.path("ID"), "Session.ID")))
              .thenApply(Answer::nothing);
      default -> throw call.unknown("Op");
    };
  }

  /// The agent has applied the defaults of the API, so a missing field means none. The mapping
  /// would ignore `Checks` without `NodeChecks`.
  private static ObjectNode withoutDefaults(ObjectNode session) {
    if (session.path("NodeChecks").isEmpty() && !session.path("Checks").isEmpty()) {
      session.set("NodeChecks", session.remove("Checks"));
    }
    session.set("NodeChecks", session.get("NodeChecks"));
    return session.put("LockDelay", session.path("LockDelay").asLong(0) + "ns");
  }

  /// A missing session is no failure.
  private static CompletableFuture<ObjectNode> renew(Call call) {
    CompletableFuture<List<Session>> renewed =
        call.run(new SessionOperations.Renew(session(call)))
            .thenApply(List::of)
            .exceptionallyCompose(failure ->
                AsyncErrors.cause(failure) instanceof ApiException error
                        && error.kind() == ErrorKind.NOT_FOUND
                    ? CompletableFuture.completedFuture(List.of())
                    : CompletableFuture.failedFuture(failure));
    return call.answer(renewed, Answer.nilIfEmpty(SESSIONS))
        .thenApply(answer -> answer.as("Sessions"));
  }
}
