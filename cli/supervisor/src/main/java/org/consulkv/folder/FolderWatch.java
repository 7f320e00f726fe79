package org.consulkv.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.digest.Sha256;
import org.consulkv.directory.Exclusions;
import org.consulkv.directory.RelativeNames;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimelineHeader;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.rollout.Revision;
import org.jspecify.annotations.Nullable;

/// Follows a folder of keys for somebody who keeps it as files.
///
/// It never returns a folder that is empty, or of which the token may read only a part. That is
/// what a lost permission and a server without data look like, and the files must outlive both.
///
/// Threading: one thread at a time. Only a virtual thread can be interrupted during a request.
public final class FolderWatch {

  /// Bounds how long a cluster with lower indexes, which has replaced the former one, is unnoticed.
  private static final Duration WAIT = Duration.ofSeconds(30);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final int VERSION_BYTES = 6;

  /// The keys at one index.
  ///
  /// @param files the values by the names of the keys without the prefix; never empty
  /// @param filesIndex the index since which the files have been as they are
  /// @param isUrgent whether the last write has given the [UrgentKey] a new value
  /// @param retry the version and index of the [RetryKey], or [Revision#NONE]
  /// @param cluster the cluster and restore of the indexes; empty if the server does not say
  public record Keys(
      Revision revision,
      Map<String, byte[]> files,
      long filesIndex,
      boolean isUrgent,
      Revision retry,
      String cluster) {

    public Keys withRetry(Revision other) {
      return new Keys(revision, files, filesIndex, isUrgent, other, cluster);
    }
  }

  private final Transport client;
  private final String prefix;
  private final Exclusions exclusions;
  private final Consumer<String> notices;
  private final QueryCursor cursor = new QueryCursor();
  private final RetryKey retryKey = new RetryKey();
  private final UrgentKey urgentKey = new UrgentKey();
  private @Nullable Revision last;
  private long filesIndex;

  /// Whether [#next] returns the keys even if they have not changed.
  private boolean repeats;

  private Map<String, Long> modifyIndexes = Map.of();

  /// The last one that a server has named.
  private String cluster = "";

  private String problem = "";
  private Set<String> warnings = Set.of();

  /// Whether the last request has got the whole folder, so that the next one waits for a change.
  private boolean isReadable;

  /// @param prefix from [#folder]
  /// @param notices gets a line when a problem begins, changes or ends
  public FolderWatch(
      Transport client, String prefix, Exclusions exclusions, Consumer<String> notices) {
    this.client = client.withTimeout(TIMEOUT);
    this.prefix = prefix;
    this.exclusions = exclusions;
    this.notices = notices;
  }

  /// Ends the prefix with a slash, so that `app` does not include `apple`.
  ///
  /// @throws CommandError if it has an unsafe part
  public static String folder(String prefix) {
    if (prefix.isEmpty()) {
      return prefix;
    }
    String name = prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix;
    Optional<String> problem = RelativeNames.problem(name);
    if (problem.isPresent()) {
      throw new CommandError("Error! PREFIX " + problem.get());
    }
    return name + "/";
  }

  /// Returns the keys as soon as they differ from those that it has returned last. It waits out all
  /// errors.
  public Keys next() throws InterruptedException {
    while (true) {
      Revision before = last;
      String formerCluster = cluster;
      try {
        Keys keys = read();
        report("");
        if (repeats || !keys.revision().equals(before) || differ(formerCluster, cluster)) {
          repeats = false;
          return keys;
        }
      } catch (ClientError e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        report(e.text());
        client.clock().pause(Retries.pauseAfter(client.clock(), RETRY, e));
      } catch (CommandError e) {
        report(String.valueOf(e.getMessage()));
        client.clock().pause(isReadable ? Duration.ZERO : RETRY);
      }
    }
  }

  /// Makes [#next] return the present keys, even if they have not changed.
  public void repeat() {
    repeats = true;
    isReadable = false;
  }

  private void report(String newer) {
    if (!newer.equals(problem)) {
      problem = newer;
      notices.accept(
          newer.isEmpty()
              ? "The keys under \"" + prefix + "\" can be read again"
              : "The files stay as they are: " + newer);
    }
  }

  /// Sends one request. It waits for a change, unless it is the first or follows an error.
  ///
  /// @throws ClientError if the request fails
  /// @throws CommandError if the folder is empty, too large, or partly hidden
  public Keys read() throws InterruptedException {
    if (!isReadable) {
      cursor.reset();
    }
    isReadable = false;
    Response response = cursor.send(TimelineHeader.ask(KvCalls.list(client, prefix)), WAIT);
    String named = TimelineHeader.of(response);
    SyncedPrefix keys = SyncedPrefix.read(response, prefix);
    if (keys.filtered()) {
      throw new CommandError("The token may not read all keys under \"" + prefix + "\"");
    }
    isReadable = true;
    long index = Response.parseIndex(keys.index());
    KeyFiles made = KeyFiles.of(keys, exclusions);
    made.warnings().stream().filter(warning -> !warnings.contains(warning)).forEach(notices);
    warnings = HashTables.copyOf(made.warnings());
    SortedMap<String, byte[]> files = made.values();
    if (files.isEmpty()) {
      throw new CommandError(
          "There are no keys under \"" + prefix + "\", or the token may not read them");
    }
    // The index of a folder also rises when the servers remove tombstones of any keys. That is no
    // write: as one, it would give a rollout that has stopped a new canary.
    String version = version(files);
    long lastFileWrite =
        files.keySet().stream()
            .mapToLong(name -> keys.modifyIndexes().getOrDefault(name, 0L))
            .max()
            .orElseThrow();
    boolean lostKeys =
        modifyIndexes.keySet().stream()
            .anyMatch(it -> !KeyFiles.isControl(it) && !keys.modifyIndexes().containsKey(it));
    if (last == null || differ(cluster, named) || !last.version().equals(version)) {
      filesIndex = lostKeys ? index : lastFileWrite;
    }
    if (last == null
        || differ(cluster, named)
        || !last.version().equals(version)
        || !modifyIndexes.equals(keys.modifyIndexes())) {
      cursor.resultChanged();
      last = new Revision(version, index);
      modifyIndexes = keys.modifyIndexes();
    }
    cluster = named.isEmpty() ? cluster : named;
    long filesWritten = Math.max(filesIndex, lastFileWrite);
    Revision retry = retryKey.observe(keys, cluster, filesWritten);
    boolean isUrgent = urgentKey.observe(keys, last.index(), filesWritten);
    return new Keys(last, files, filesIndex, isUrgent, retry, named);
  }

  /// Reads an earlier revision from the history.
  ///
  /// @throws ClientError if the request fails, as it does without a history
  /// @throws CommandError if the keys at that index are not those of the version
  public Keys former(Revision revision) {
    Response response =
        KvCalls.list(client, prefix).param("at", Long.toString(revision.index())).send();
    SortedMap<String, byte[]> files =
        KeyFiles.of(SyncedPrefix.read(response, prefix), exclusions).values();
    if (!version(files).equals(revision.version())) {
      throw new CommandError("the history has other keys at index " + revision.index());
    }
    return new Keys(revision, files, revision.index(), false, Revision.NONE, cluster);
  }

  private static boolean differ(String former, String named) {
    return !former.isEmpty() && !named.isEmpty() && !former.equals(named);
  }

  /// The version that these files have.
  public static String version(SortedMap<String, byte[]> files) {
    MessageDigest digest = Sha256.newDigest();
    files.forEach((name, value) -> {
      digest.update((name.length() + ":" + value.length + ":" + name).getBytes(UTF_8));
      digest.update(value);
    });
    return HexFormat.of().formatHex(digest.digest(), 0, VERSION_BYTES);
  }
}
