package org.consulkv.http.keyvalue.txn;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.consulkv.http.keyvalue.kv.BindingReader;
import org.consulkv.http.keyvalue.kv.KvParameters;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.SafetySnapshotHeader;
import org.consulkv.http.route.WriteSubjects;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.keyvalue.txn.TxnBody;
import org.consulkv.server.keyvalue.txn.TxnJson;
import org.consulkv.server.keyvalue.txn.TxnOperations;
import org.consulkv.server.keyvalue.txn.TxnResult;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.telemetry.metrics.Metrics.Sample;

/// `/v1/txn`. A read-only transaction is handled as a read, with the parameters and headers of
/// reads.
public final class TxnRoutes {
  /// The index of a read-only transaction does not belong to a key, so clients cannot block on it.
  private static final long NO_INDEX = 1;

  /// The verbs and kinds of the parts that `TxnOperations.Run.hasPriority` may accept.
  private static final List<String> PRIORITY_WORDS =
      List.of("check-session\"", "unlock\"", "Node\"", "Service\"", "Check\"");

  /// Those of them that may give something up.
  private static final List<String> RELEASE_WORDS =
      PRIORITY_WORDS.subList(1, PRIORITY_WORDS.size());

  private static final int FIRST_PART_BYTES = 384;

  private final ReadHandler reading;

  private final String datacenter;
  private final long maxValueBytes;
  private final int maxOperations;
  private final Sample readTime;

  public TxnRoutes(
      ReadHandler reading,
      String datacenter,
      long maxValueBytes,
      int maxOperations,
      Sample readTime) {
    this.readTime = readTime;
    this.reading = reading;

    this.datacenter = datacenter;
    this.maxValueBytes = maxValueBytes;
    this.maxOperations = maxOperations;
  }

  /// @param maxBodyBytes `limits.txn_max_req_len`
  public void addTo(Routes routes, long maxBodyBytes) {
    routes
        .at("/v1/txn")
        .with(Route.Trait.RETRYABLE)
        .mayHavePriority(TxnRoutes::mayHavePriority)
        .orderedBy(
            WriteSubjects.of(
                request ->
                    RequestBudget.mentions(
                        request, WriteSubjects.MAX_EXAMINED_BYTES, RELEASE_WORDS),
                this::subjects))
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::put, maxBodyBytes)
        .describe("runTransaction", "Run several operations atomically", ApiType.TXN_RESPONSE)
        .takes(
            Parameter.DETAILS,
            Parameter.MESSAGE,
            Parameter.STALE,
            Parameter.CONSISTENT,
            Parameter.REQUIRE_UNDO)
        .documentsBody(ApiType.TXN_OPERATION.list().or(ApiType.CONDITIONAL_TXN))
        .documentsHeader(SafetySnapshotHeader.NAME)
        .documentsStatus(409);
  }

  /// Only the first part is looked at, because a storm of transactions must be cheap to refuse.
  private static boolean mayHavePriority(ApiRequest request) {
    return RequestBudget.mentions(request, FIRST_PART_BYTES, PRIORITY_WORDS);
  }

  private WriteSubjects.Reader subjects(ApiRequest request) {
    byte[] body = request.exchange().body();
    return () ->
        body.length > WriteSubjects.MAX_EXAMINED_BYTES
            ? possibleSubjects(body)
            : WriteSubject.of(parse(request, body));
  }

  /// Does not parse. A bulk write of keys has none, so that it delays no release.
  private static List<WriteSubject> possibleSubjects(byte[] body) {
    String text = new String(body, StandardCharsets.ISO_8859_1);
    List<WriteSubject> all = new ArrayList<>();
    if (text.contains("\"Node\"") || text.contains("\"node\"")) {
      all.add(WriteSubject.ANY_NODE);
    }
    if (text.contains("\"lock\"") || text.contains("\"unlock\"")) {
      all.add(WriteSubject.ANY_SESSION);
    }
    return all;
  }

  private TxnCommand parse(ApiRequest request, byte[] body) throws JsonDecodeException {
    return new TxnBody(new Extensions(request), datacenter, maxValueBytes, maxOperations)
        .read(
            JsonReader.read(body, TxnBody.maxValues(body.length)),
            request.query().has(Parameter.DETAILS));
  }

  private void put(ApiRequest request) {
    int length = RequestBudget.rawBody(request, "txn_max_req_len").length;
    request.decode(
        "Failed to parse body: ",
        body -> parse(request, body),
        transaction -> {
          if (transaction.readOnly()) {
            read(request, transaction);
          } else {
            write(request, transaction, length);
          }
        });
  }

  private static void write(ApiRequest request, TxnCommand transaction, long requestBytes) {
    request.run(
        new TxnOperations.MayExceed(HttpLimits.WHOLE_ANSWER_BYTES, transaction, requestBytes),
        isLong -> {
          if (isLong) {
            Response.requireRoom(request.passes().callerId());
            if (request.exchange().needsShortResponse()) {
              request.exchange().returnForStreaming();
              return;
            }
          }
          long stateMark = OutputBudget.PROCESS.stateMark();
          request.run(
              new TxnOperations.Run(
                  transaction,
                  request.query().first(Parameter.MESSAGE),
                  request.query().isOn(Parameter.REQUIRE_UNDO)),
              result ->
                  request
                      .responder()
                      .json(
                          reply(request, result),
                          TxnJson.expectedBytes(result, HttpLimits.WHOLE_ANSWER_BYTES),
                          () -> OutputBudget.Shared.ofState(stateMark),
                          json -> TxnJson.written(json, result)));
        });
  }

  private void read(ApiRequest request, TxnCommand transaction) {
    long startNanos = System.nanoTime();
    ReadOptions options = reading.options(request);
    long stateMark = OutputBudget.PROCESS.stateMark();
    BiConsumer<TxnResult, ReadOptions> answer =
        (result, answered) -> {
          readTime.record(System.nanoTime() - startNanos);
          request
              .responder()
              .json(
                  reading.leaderHeaders(reply(request, result), answered).readOnly(),
                  TxnJson.expectedBytes(result, HttpLimits.WHOLE_ANSWER_BYTES),
                  () -> OutputBudget.Shared.ofState(stateMark),
                  json -> TxnJson.read(json, result, NO_INDEX));
        };

    reading.run(request, options, new TxnOperations.Run(transaction), answer);
  }

  private static Response reply(ApiRequest request, TxnResult result) {
    return SafetySnapshotHeader.add(
            request.reply(result.isCommitted() ? 200 : 409), result.safetySnapshot())
        .errorKind(result.isDenied() ? ErrorKind.FORBIDDEN : ErrorKind.CONFLICT);
  }

  private record Extensions(ApiRequest request) implements TxnBody.Extensions {
    @Override
    public Duration ttl(String text) {
      return KvParameters.ttl("TTL", text);
    }

    @Override
    public Binding binding(JsonObject fields) throws JsonDecodeException {
      return BindingReader.fromJson(request, fields);
    }
  }
}
