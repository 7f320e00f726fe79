package org.consulkv.guard;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.jspecify.annotations.Nullable;

/// A write and its reverse. Each is one check-and-set, so it may be sent again if its outcome is
/// unknown. They need no permission beyond that of the plain write.
public sealed interface GuardedWrite {

  /// Those keys of the write that exist at an index.
  record Stored(long index, Map<String, Entry> pairs) {}

  /// What a guard needs to know of a key.
  ///
  /// @param value in a folder, only a digest if it is neither the former value nor the written one
  /// @param isBound whether it has a lock or health checks
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Entry(byte[] value, long flags, long modifyIndex, boolean hasTtl, boolean isBound) {}

  /// The key, or the prefix of the folder.
  String path();

  /// The keys that it writes or deletes. Without any, those that it finds as they should be.
  SortedSet<String> keys();

  Stored read(Transport client);

  /// Whether a key has the content that this write gives it.
  ///
  /// @param pair null if the key does not exist
  boolean isResult(String key, @Nullable Entry pair);

  /// Returns the index of the write, or empty if somebody else has written first.
  OptionalLong apply(Transport client, Stored before);

  /// Returns false if somebody else has written since `current` was read.
  boolean restore(Transport client, Stored current, Stored before, String reason);

  private static Stored download(
      Request request, SortedSet<String> keys, Function<KvPair, byte[]> value) {
    try (Response response = KvCalls.read(request.param("details", ""))) {
      Map<String, Entry> pairs = new TreeMap<>();
      for (KvPair pair = KvPair.next(response); pair != null; pair = KvPair.next(response)) {
        if (keys.contains(pair.key())) {
          boolean isBound = pair.health() != null || !pair.session().isEmpty();
          pairs.put(
              pair.key(),
              new Entry(
                  value.apply(pair),
                  pair.flags(),
                  pair.modifyIndex(),
                  !pair.ttl().isEmpty(),
                  isBound));
        }
      }
      return new Stored(response.index(), pairs);
    }
  }

  /// The write of `consul kv put`.
  ///
  /// @param expectedIndex that of `-cas`
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record OfKey(String path, byte[] value, long flags, OptionalLong expectedIndex, String message)
      implements GuardedWrite {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int BAD_REQUEST = 400;

    @Override
    public SortedSet<String> keys() {
      return new TreeSet<>(Collections.singleton(path));
    }

    @Override
    public Stored read(Transport client) {
      return download(KvCalls.get(client.withTimeout(TIMEOUT), path), keys(), KvPair::value);
    }

    @Override
    public boolean isResult(String key, @Nullable Entry pair) {
      return pair != null && pair.flags() == flags && Arrays.equals(pair.value(), value);
    }

    /// Whether `-cas` forbids the write.
    boolean isOutdated(Stored before) {
      return expectedIndex.isPresent() && expectedIndex.getAsLong() != modifyIndex(before);
    }

    /// The response has no index, so it reads the key again. If that is already replaced, it
    /// returns the least index that the write can have had.
    @Override
    public OptionalLong apply(Transport client, Stored before) {
      Request request = KvCalls.put(client.withTimeout(TIMEOUT), path, value, flags);
      if (!send(request, before, message)) {
        return OptionalLong.empty();
      }
      Stored after = read(client);
      boolean isIntact = isResult(path, after.pairs().get(path));
      return OptionalLong.of(isIntact ? modifyIndex(after) : before.index() + 1);
    }

    @Override
    public boolean restore(Transport client, Stored current, Stored before, String reason) {
      try {
        return send(reverse(client, before), current, reason);
      } catch (ClientError e) {
        if (e.status() != BAD_REQUEST) {
          throw e;
        }
        // Servers without a history refuse a message.
        return send(reverse(client, before), current, "");
      }
    }

    private Request reverse(Transport client, Stored before) {
      Transport limited = client.withTimeout(TIMEOUT);
      Entry former = before.pairs().get(path);
      return former == null
          ? KvCalls.delete(limited, path)
          : KvCalls.put(limited, path, former.value(), former.flags());
    }

    private boolean send(Request request, Stored expected, String text) {
      request.paramIfGiven("message", text);
      return KvCalls.write(request.param("cas", Long.toString(modifyIndex(expected))));
    }

    private long modifyIndex(Stored stored) {
      Entry pair = stored.pairs().get(path);
      return pair == null ? 0 : pair.modifyIndex();
    }
  }

  /// The write of `consul kv sync`. A transaction could compare single keys, but is too small. So
  /// the caller compares them, and the request requires that the folder is unchanged since.
  ///
  /// @param folder from which the plan was made
  /// @param sender sends the write, but not its undo, which must not need a safety snapshot
  record OfFolder(
      SyncedPrefix folder,
      SyncPlan plan,
      String expectedIndex,
      String message,
      Function<Request, Response> sender)
      implements GuardedWrite {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The keys with which writers, readers and locks signal to each other.
    private static final Pattern SIGNAL = Pattern.compile("(?s)(.*/)?\\.(now|lock|\\..*)");

    /// Every server accepts a sync of this size.
    private static final long SMALL_BYTES = 1 << 20;

    @Override
    public String path() {
      return folder.prefix();
    }

    @Override
    public SortedSet<String> keys() {
      SortedSet<String> keys = new TreeSet<>();
      plan.writes().keySet().forEach(name -> keys.add(path() + name));
      plan.deletions().forEach(name -> keys.add(path() + name));
      if (plan.isEmpty()) {
        plan.before().keySet().stream()
            .filter(name -> !SIGNAL.matcher(name).matches())
            .forEach(name -> keys.add(path() + name));
      }
      return keys;
    }

    @Override
    public Stored read(Transport client) {
      return download(KvCalls.list(client.withTimeout(TIMEOUT), path()), keys(), this::shared);
    }

    /// The plan may fill most of the heap, so the guard holds no further copy of a value.
    private byte[] shared(KvPair pair) {
      String name = pair.key().substring(path().length());
      byte[] value = pair.value();
      return Stream.of(plan.writes(), plan.before())
          .flatMap(values -> Stream.ofNullable(values.get(name)))
          .filter(known -> Arrays.equals(known, value))
          .findFirst()
          .orElseGet(() -> Sha256.of(value));
    }

    @Override
    public boolean isResult(String key, @Nullable Entry pair) {
      String name = key.substring(path().length());
      byte[] value = (plan.isEmpty() ? plan.before() : plan.writes()).get(name);
      return pair == null
          ? value == null
          : Arrays.equals(pair.value(), value)
              && plan.flags().getOrDefault(name, pair.flags()) == pair.flags();
    }

    @Override
    public OptionalLong apply(Transport client, Stored before) {
      return folder.apply(client.withTimeout(TIMEOUT), plan, expectedIndex, message, false, sender);
    }

    @Override
    public boolean restore(Transport client, Stored current, Stored before, String reason) {
      return send(client, reverse(), Long.toString(current.index()), reason).isPresent();
    }

    /// The limit of a sync depends on the server's heap. So an undo that is larger than the write
    /// is sent once with an index that is long past, which changes nothing.
    void requireReversible(Transport client) {
      SyncPlan reverse = reverse();
      if (bytes(reverse) > Math.max(bytes(plan), SMALL_BYTES)) {
        try {
          var _ = send(client, reverse, "1", "");
        } catch (ClientError e) {
          throw new CommandError(
              "Error! Nothing was written: -guard could not undo this change: " + e.text(),
              List.of("If it is too large, change fewer keys at a time."));
        }
      }
    }

    private static long bytes(SyncPlan changes) {
      return changes.writes().values().stream().mapToLong(value -> value.length).sum();
    }

    private SyncPlan reverse() {
      SortedMap<String, byte[]> writes = new TreeMap<>();
      SortedSet<String> deletions = new TreeSet<>();
      for (String key : keys()) {
        String name = key.substring(path().length());
        byte[] former = plan.before().get(name);
        if (former == null) {
          deletions.add(name);
        } else {
          writes.put(name, former);
        }
      }
      return new SyncPlan(plan.writes(), writes, deletions, 0, Map.of());
    }

    /// Each key gets the flags that it had in [#folder].
    private OptionalLong send(Transport client, SyncPlan changes, String index, String text) {
      return folder.apply(client.withTimeout(TIMEOUT), changes, index, text, false, Request::send);
    }
  }
}
