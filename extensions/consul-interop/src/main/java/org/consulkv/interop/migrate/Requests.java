package org.consulkv.interop.migrate;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.base.file.FileInput;
import org.consulkv.base.text.GoDuration;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// The requests that both directions of the switch send, to either kind of server.
///
/// Threading: stateless.
final class Requests {
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(10);

  /// For [#await], during which writes may be paused.
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(100);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final String KEYRING = "/v1/operator/keyring";

  private Requests() {}

  static JsonObject object(Request request) {
    return request.sendOk().requiredObject();
  }

  static List<JsonObject> objects(Request request) {
    return request.sendOk().objects();
  }

  static List<String> texts(JsonObject object, String field) {
    return object.list(field).stream().map(JsonObject::textOf).toList();
  }

  /// Replaces the content of the file by a snapshot, and returns what the snapshot omits.
  static String download(Request snapshot, FileChannel file) throws IOException {
    try (Response response = snapshot.sendOk()) {
      response.body().transferTo(Channels.newOutputStream(file.truncate(0)));
      return response.header("X-Consul-Snapshot-Omitted");
    }
  }

  static void upload(Request restore, FileChannel file) throws IOException {
    restore.body(() -> new FileInput(file), file.size()).sendOk().close();
  }

  /// The gossip keys of the LAN pool, in the fields `Keys` and `PrimaryKeys`.
  static JsonObject keyring(Client server, Duration limit) {
    return askAllMembers(() -> server.get(KEYRING), limit).objects().stream()
        .filter(pool -> !pool.isTrue("WAN"))
        .findFirst()
        .orElseThrow(() -> new ClientError("the response has no keyring of the LAN pool"));
  }

  /// @param method `POST` to install the key, `PUT` to use it, `DELETE` to remove it
  static void changeKey(Client server, String method, String key, Duration limit) {
    JsonObject body = new JsonObject().put("Key", key);
    askAllMembers(() -> server.request(method, KEYRING).jsonBody(body), limit).close();
  }

  /// Repeats an operation on the keyring while it fails with status 500, as it does if one member
  /// is slow, or has stopped and gossip has not noticed that. In the WAN pool this takes a minute.
  private static Response askAllMembers(Supplier<Request> operation, Duration limit) {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < limit.toNanos()) {
      Response response = operation.get().send();
      if (response.status() == 200) {
        return response;
      }
      response.close();
      if (response.status() != 500) {
        break;
      }
      pause(RETRY_INTERVAL.toNanos());
    }
    return operation.get().sendOk();
  }

  /// Polls until the condition holds, and returns false if it does not in time.
  static boolean holdsWithin(Duration limit, Duration maxInterval, BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long waitedNanos = System.nanoTime() - startNanos;
      if (waitedNanos >= limit.toNanos()) {
        return false;
      }
      pause(Math.clamp(waitedNanos / 64, MIN_POLL_INTERVAL.toNanos(), maxInterval.toNanos()));
    }
    return true;
  }

  private static void pause(long nanos) {
    LockSupport.parkNanos(nanos);
    if (Thread.currentThread().isInterrupted()) {
      throw new CommandError("Interrupted");
    }
  }

  static void await(Duration limit, String what, BooleanSupplier condition) {
    if (!holdsWithin(limit, MAX_POLL_INTERVAL, condition)) {
      throw new CommandError("Timed out after " + GoDuration.format(limit) + " waiting " + what);
    }
  }

  static String since(long startNanos) {
    return GoDuration.format(
        Duration.ofNanos(System.nanoTime() - startNanos).truncatedTo(ChronoUnit.MILLIS));
  }
}
