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
import java.util.function.Supplier;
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

  /// @throws CommandError if the servers would refuse the undo
  default void requireReversible(Transport client) {}

  /// Its parts that each have one path.
  default List<GuardedWrite> parts() {
    return List.of(this);
  }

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

    private static final String LONG_PAST = "1";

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
      Transport limited = client.withTimeout(TIMEOUT);
      long index = SyncedPrefix.outline(limited, path()).index();
      Stored listed = download(KvCalls.list(limited, path()), keys(), this::shared);
      // A stale list can be older than the outline.
      return new Stored(Math.min(index, listed.index()), listed.pairs());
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

    @Override
    public void requireReversible(Transport client) {
      SyncPlan reverse = reverse();
      requireAccepted(plan, reverse, () -> send(client, reverse, LONG_PAST, ""));
    }

    /// The limit of a sync depends on the server's heap. So an undo that is larger than the write
    /// is sent once with an index that is long past, which changes nothing.
    private static void requireAccepted(
        SyncPlan write, SyncPlan reverse, Supplier<OptionalLong> trial) {
      if (bytes(reverse) > Math.max(bytes(write), SMALL_BYTES)) {
        try {
          var _ = trial.get();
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

  /// The write of `consul kv mv`. Its undo is one sync too, which compares both paths.
  ///
  /// @param source the deletion of the moved keys, which is never sent on its own
  /// @param target its plan includes that deletion
  record OfMove(OfFolder source, OfFolder target) implements GuardedWrite {
    public static OfMove of(SyncedPrefix moved, OfFolder target) {
      SyncPlan deletion = SyncPlan.of(Map.of(), moved.values(), _ -> false, true);
      return new OfMove(new OfFolder(moved, deletion, moved.index(), "", Request::send), target);
    }

    @Override
    public String path() {
      return target.path();
    }

    @Override
    public List<GuardedWrite> parts() {
      return target.keys().isEmpty() ? List.of(source) : List.of(source, target);
    }

    @Override
    public SortedSet<String> keys() {
      SortedSet<String> keys = source.keys();
      keys.addAll(target.keys());
      return keys;
    }

    /// The index is that of the target.
    @Override
    public Stored read(Transport client) {
      Map<String, Entry> pairs = new TreeMap<>(source.read(client).pairs());
      Stored written = target.read(client);
      pairs.putAll(written.pairs());
      return new Stored(written.index(), pairs);
    }

    @Override
    public boolean isResult(String key, @Nullable Entry pair) {
      boolean isMoved =
          key.startsWith(source.path())
              && source.plan().deletions().contains(key.substring(source.path().length()));
      return isMoved ? pair == null : target.isResult(key, pair);
    }

    @Override
    public OptionalLong apply(Transport client, Stored before) {
      return target.apply(client, before);
    }

    @Override
    public boolean restore(Transport client, Stored current, Stored before, String reason) {
      Stored emptied = source.read(client);
      String index = Long.toString(current.index());
      return emptied.pairs().isEmpty()
          && send(client, index, Long.toString(emptied.index()), reason).isPresent();
    }

    @Override
    public void requireReversible(Transport client) {
      OfFolder.requireAccepted(
          target.plan(), reverse(), () -> send(client, OfFolder.LONG_PAST, OfFolder.LONG_PAST, ""));
    }

    /// Its names are whole keys.
    private SyncPlan reverse() {
      var whole = new SyncPlan(Map.of(), new TreeMap<>(), new TreeSet<>(), 0, new TreeMap<>());
      for (OfFolder side : List.of(source, target)) {
        SyncPlan part = side.reverse();
        part.writes().forEach((name, value) -> whole.writes().put(side.path() + name, value));
        part.deletions().forEach(name -> whole.deletions().add(side.path() + name));
        side.folder()
            .flags()
            .forEach((name, flags) -> whole.flags().put(side.path() + name, flags));
      }
      return whole;
    }

    private OptionalLong send(Transport client, String index, String sourceIndex, String text) {
      Request sync = KvCalls.sync(client.withTimeout(OfFolder.TIMEOUT), path()).param("cas", index);
      sync.paramIfGiven("message", text);
      return new SyncedPrefix("", index, false, Map.of(), Map.of(), Map.of())
          .send(SyncedPrefix.comparing(sync, source.path(), sourceIndex), reverse(), Request::send);
    }
  }
}
