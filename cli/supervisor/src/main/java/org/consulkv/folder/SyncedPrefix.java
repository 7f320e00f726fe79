package org.consulkv.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Base64;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.directory.ValueBudget;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// The keys of a folder at one index, by their names without the prefix.
///
/// @param filtered whether there are keys that the token may not read
public record SyncedPrefix(
    String prefix,
    String index,
    boolean filtered,
    Map<String, byte[]> values,
    Map<String, Long> flags,
    Map<String, Long> modifyIndexes) {

  private static final int CONFLICT = 409;
  private static final int TOO_LARGE = 413;

  public static SyncedPrefix read(Transport client, String prefix) {
    return read(KvCalls.list(client, prefix).send(), prefix);
  }

  /// Leaves out the empty keys that only mark a folder, because Git stores no empty directories,
  /// and the contenders of semaphores.
  static SyncedPrefix read(Response sent, String prefix) {
    return read(
        sent,
        prefix,
        pair ->
            (!pair.key().endsWith("/") || !pair.base64().isEmpty()) && !KeyFiles.isContender(pair));
  }

  /// Keeps only the selected keys of the response to a [KvCalls#list].
  public static SyncedPrefix read(Response sent, String prefix, Predicate<KvPair> selected) {
    try (Response response = KvCalls.orMissing(sent)) {
      String index = response.header("X-Consul-Index");
      if (index.isEmpty()) {
        throw new ClientError("the list of keys has no X-Consul-Index");
      }
      Map<String, byte[]> values = new HashMap<>();
      var budget = new ValueBudget();
      Map<String, Long> flags = new HashMap<>();
      Map<String, Long> modifyIndexes = new HashMap<>();
      for (KvPair pair = KvPair.next(response); pair != null; pair = KvPair.next(response)) {
        if (!pair.key().startsWith(prefix)) {
          throw new ClientError("the list contains a key outside " + prefix);
        }
        if (selected.test(pair)) {
          String name = pair.key().substring(prefix.length());
          byte[] value = pair.value();
          budget.charge(prefix, name, value.length);
          if (values.put(name, value) != null) {
            throw new CommandError(
                "Error! Several keys are listed as \""
                    + pair.key()
                    + "\", because their names are not UTF-8. Rename them.");
          }
          flags.put(name, pair.flags());
          modifyIndexes.put(name, pair.modifyIndex());
        }
      }
      return new SyncedPrefix(prefix, index, response.isFiltered(), values, flags, modifyIndexes);
    }
  }

  /// As [#read(Response, String, Predicate)], with the TTL and the health of each key.
  public static SyncedPrefix readDetails(
      Transport client, String prefix, Predicate<KvPair> selected) {
    Response outline = outline(client, prefix);
    var keys = read(KvCalls.list(client, prefix).param("details", "").send(), prefix, selected);
    // A stale list can be older than the outline, and a sync must then notice the change.
    return new SyncedPrefix(
        prefix,
        Long.toString(Math.min(outline.index(), Long.parseLong(keys.index))),
        outline.isFiltered(),
        keys.values,
        keys.flags,
        keys.modifyIndexes);
  }

  /// Returns a closed response whose headers depend only on the keys. The index of a list with
  /// `?details` also rises when a check changes, so a sync that compared it would always fail.
  public static Response outline(Transport client, String prefix) {
    try (Response response = KvCalls.read(KvCalls.keys(client, prefix).param("limit", "1"))) {
      return response;
    }
  }

  public CommandError changedSince(String expectedIndex) {
    return new CommandError(
        "Error! Keys under \""
            + prefix
            + "\" have changed since index "
            + expectedIndex
            + ". Nothing was written; make a new plan.");
  }

  /// Applies all changes at one index, and returns it. Keys keep their flags, unless the plan has
  /// others.
  ///
  /// @param sender sends the request
  /// @return empty if a key has changed since the expected index
  public OptionalLong apply(
      Transport client,
      SyncPlan plan,
      String expectedIndex,
      String message,
      boolean breaksLocks,
      Function<Request, Response> sender) {
    Request request = KvCalls.sync(client, prefix).param("cas", expectedIndex);
    request.paramIfGiven("message", message);
    request.paramIf(breaksLocks, "break-locks", "");
    return send(request, plan, sender);
  }

  /// Makes a sync also compare the keys of another prefix, which its body may then name.
  public static Request comparing(Request sync, String source, String expectedIndex) {
    return sync.param("source", source).param("source-cas", expectedIndex);
  }

  /// As [#apply], with a [KvCalls#sync] that has its parameters.
  public OptionalLong send(Request request, SyncPlan plan, Function<Request, Response> sender) {
    try (Response response = sender.apply(withBody(request, plan))) {
      if (response.status() == CONFLICT && !response.hasKind(FailureKind.LOCKED)) {
        return OptionalLong.empty();
      }
      if (response.status() == TOO_LARGE) {
        throw new ClientError(response.unexpected().text() + largestValue(plan));
      }
      response.expect(200);
      return OptionalLong.of(response.requiredObject().number("Index"));
    }
  }

  /// The server may stop reading before it knows the key whose value is too large.
  private String largestValue(SyncPlan plan) {
    return plan.writes().entrySet().stream()
        .max(Comparator.comparingInt(write -> write.getValue().length))
        .map(write ->
            "; the largest value is "
                + prefix
                + write.getKey()
                + " with "
                + write.getValue().length
                + " bytes")
        .orElse("");
  }

  /// Encodes one key at a time while it is sent, so that the body takes no memory.
  @SuppressWarnings("JdkObsolete") // SequenceInputStream takes no Iterator.
  private Request withBody(Request request, SyncPlan plan) {
    List<String> names = List.copyOf(plan.writes().keySet());
    long length = 0;
    for (int i = 0; i <= names.size(); i++) {
      length += part(plan, names, i).length;
    }
    Supplier<Enumeration<InputStream>> parts =
        () ->
            new Enumeration<>() {
              private int next;

              @Override
              public boolean hasMoreElements() {
                return next <= names.size();
              }

              @Override
              public InputStream nextElement() {
                return new ByteArrayInputStream(part(plan, names, next++));
              }
            };
    return request.body(() -> new SequenceInputStream(parts.get()), length);
  }

  /// Returns the JSON of one written key or, after the last one, of the deletions.
  private byte[] part(SyncPlan plan, List<String> names, int position) {
    String start = position == 0 ? "{\"Set\":[" : "";
    if (position == names.size()) {
      String deleted =
          JsonWriter.compact(
              Stream.concat(plan.deletions().stream().map(prefix::concat), plan.moved().stream())
                  .toList());
      return (start + "],\"Delete\":" + deleted + "}").getBytes(UTF_8);
    }
    String name = names.get(position);
    JsonObject entry =
        new JsonObject()
            .put("Key", prefix + name)
            .put("Value", Base64.getEncoder().encodeToString(plan.writes().get(name)))
            .put("Flags", (long) plan.flags().getOrDefault(name, flags.getOrDefault(name, 0L)));
    entry.putIfGiven("TTL", plan.ttls().getOrDefault(name, ""));
    return ((position == 0 ? start : ",") + JsonWriter.compact(entry)).getBytes(UTF_8);
  }
}
