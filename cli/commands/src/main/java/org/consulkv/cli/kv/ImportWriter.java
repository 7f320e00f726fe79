package org.consulkv.cli.kv;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.consulkv.base.text.GoBase64;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// Writes the keys of an import in their order, and stops at the first one that fails. A large
/// import uses transactions, because a connection and a sync for each key would take hours. A write
/// whose response is lost is not repeated, because it could then overwrite a later one.
///
/// Threading: confined to one thread.
final class ImportWriter {
  /// Up to this many keys are written as by Consul: each with a request and an index of its own.
  static final int MAX_SINGLE_KEYS = 1000;

  /// The most operations that a transaction may have.
  private static final int BATCH_KEYS = 64;

  /// With Base64, a batch stays well below the default of `limits.txn_max_req_len`.
  private static final int BATCH_BYTES = 256 << 10;

  private final Client client;
  private final Terminal terminal;
  private final Progress progress;
  private final String prefix;
  private final int batchKeys;
  private final List<Entry> batch = new ArrayList<>();
  private long batchBytes;

  /// @param inPath whether to write it by the path of a URL if it is written alone
  record Entry(
      String key,
      boolean inPath,
      GoBase64 value,
      long flags,
      String ttl,
      @Nullable JsonObject binding) {
    JsonObject operation() {
      return KvCalls.operation("set", key, value.bytes().toArray())
          .put("Flags", flags)
          .putIfGiven("TTL", ttl)
          .putIfGiven("Binding", binding);
    }
  }

  /// @param keys the number of keys of the whole import
  ImportWriter(Client client, Terminal terminal, Progress progress, String prefix, long keys) {
    this.client = client;
    this.terminal = terminal;
    this.progress = progress;
    this.prefix = prefix;
    // The agent cleans a prefix such as "a//b" in a path, but not in a transaction.
    this.batchKeys = keys > MAX_SINGLE_KEYS && KvCalls.fitsInPath(prefix) ? BATCH_KEYS : 1;
  }

  /// Decodes an entry of an export.
  ///
  /// @param binding null to keep the checks of an existing key
  /// @throws CommandError if it is malformed, after the earlier ones are written
  Entry decode(JsonObject entry, @Nullable JsonObject binding) {
    String name = JsonObject.textOf(entry.find("key"));
    GoBase64 value =
        GoBase64.decode(JsonObject.textOf(entry.find("value")).getBytes(StandardCharsets.UTF_8));
    if (!value.error().isEmpty()) {
      flush();
      throw new CommandError(
          "Error base 64 decoding value for key " + name + ": " + value.error(),
          List.of(
              "In an export, each value is in Base64. For plain values, use \"consul kv sync\"."));
    }
    String key = prefix.isEmpty() || prefix.endsWith("/") ? prefix + name : prefix + "/" + name;
    // An export may contain keys such as "/a", which only transactions can create.
    boolean inPath = binding == null && (!KvCalls.fitsInPath(prefix) || KvCalls.fitsInPath(name));
    long flags = entry.find("flags") instanceof JsonNumber number ? number.toLong() : 0;
    return new Entry(key, inPath, value, flags, JsonObject.textOf(entry.find("ttl")), binding);
  }

  /// Writes an entry, at the latest by [#flush].
  ///
  /// @throws CommandError if this or an earlier one fails
  void write(Entry entry) {
    JsonObject binding = entry.binding();
    long bytes =
        (long) entry.key().length()
            + entry.value().bytes().length()
            + (binding == null ? 0 : JsonWriter.compact(binding).length());
    if (batchBytes + bytes > BATCH_BYTES) {
      flush();
    }
    batch.add(entry);
    batchBytes += bytes;
    if (batch.size() == batchKeys) {
      flush();
    }
  }

  /// @throws CommandError if a key cannot be written
  void flush() {
    if (batch.size() > 1 && writeTogether()) {
      report(batch);
    } else {
      for (Entry entry : batch) {
        writeAlone(entry);
        report(List.of(entry));
      }
    }
    batch.clear();
    batchBytes = 0;
  }

  /// Returns false if the agent refuses the transaction. Writing its keys alone then shows which
  /// one fails, or succeeds if only the transaction was too large.
  private boolean writeTogether() {
    List<JsonObject> operations = batch.stream().map(Entry::operation).toList();
    try (Response response = KvCalls.transaction(client, operations).inSeries().send()) {
      return response.status() == 200;
    } catch (ClientError e) {
      throw failure(batch.getFirst(), e);
    }
  }

  private void writeAlone(Entry entry) {
    try {
      if (entry.inPath()) {
        Request request =
            KvCalls.put(client, entry.key(), entry.value().bytes().toArray(), entry.flags())
                .inSeries();
        (entry.ttl().isEmpty() ? request : request.param("ttl", entry.ttl())).sendOk().close();
      } else {
        KvCalls.transaction(client, List.of(entry.operation())).inSeries().sendOk().close();
      }
    } catch (ClientError e) {
      throw failure(entry, e);
    }
  }

  private static CommandError failure(Entry entry, ClientError error) {
    return new CommandError(
        "Error! Failed writing data for key " + entry.key() + ": " + error.text());
  }

  private void report(List<Entry> written) {
    var lines = new StringJoiner("\n");
    for (Entry entry : written) {
      lines.add("Imported: " + Quoting.escapeLine(entry.key()));
    }
    terminal.printText(lines.toString());
    progress.add(written.size());
  }
}
