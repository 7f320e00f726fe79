package org.consulkv.cli.kv;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.KeyFiles;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// A rollback that the command plans itself from the history, for `-guard` and `-exclude`. It is
/// written as a sync, so it refuses keys whose TTL or checks only a server could restore.
///
/// @param preview in the form of `GET /v1/kv-rollback`
record PlannedRollback(KeyEdits edits, JsonObject preview) {
  private static final int MAX_CHANGES = 100;
  private static final List<String> LOSSES_FIRST = List.of("deleted", "updated", "created");

  /// The keys to roll back.
  ///
  /// @param patterns those of `-exclude`
  record Scope(String key, boolean recurse, List<String> patterns) {
    /// A pattern may also start with the prefix, as the keys of a plan do.
    private List<String> relativePatterns() {
      String folder = key.endsWith("/") ? key : key + "/";
      List<String> all = new ArrayList<>(patterns);
      patterns.stream()
          .filter(pattern -> pattern.startsWith(folder))
          .forEach(pattern -> all.add(pattern.substring(folder.length())));
      return all;
    }

    /// Tests a name without the prefix. A former value of `.now` would make readers skip the waves.
    Predicate<String> names() {
      if (!recurse) {
        return String::isEmpty;
      }
      var exclusions = new Exclusions(true, relativePatterns());
      return name -> !exclusions.hasPatternFor(name) && !KeyFiles.isControl(name);
    }
  }

  static PlannedRollback read(Client client, Scope scope, String point) {
    String prefix = scope.key();
    // An age or a time must mean the same index in all requests.
    long at = previewOf(client, prefix, point).number("At");
    SyncedPrefix keys = KeyEdits.read(client, prefix, "", scope.names());
    if (scope.recurse()
        && keys.filtered()
        && !ExcludedKeys.areHidden(client, prefix, scope.relativePatterns())) {
      throw KeyEdits.hiddenKeys(prefix, "-recurse");
    }
    SyncedPrefix past = KeyEdits.read(client, prefix, Long.toString(at), scope.names());
    KeyEdits edits = KeyEdits.of(keys, past.values(), past.flags());
    return confirmed(client, edits, at);
  }

  /// Keeps the edits that the server's own rollback would make too. Only it knows which keys end
  /// with their session.
  private static PlannedRollback confirmed(Client client, KeyEdits proposed, long at) {
    Set<String> skipped = new HashSet<>();
    List<JsonObject> changes = new ArrayList<>();
    long locked = 0;
    long ofSessions = 0;
    Optional<String> endedLock = Optional.empty();
    for (String name : proposed.plan().names()) {
      JsonObject ofKey = previewOf(client, proposed.keys().prefix() + name, Long.toString(at));
      if (ofKey.objects("Changes").isEmpty()) {
        skipped.add(name);
      }
      ofSessions += ofKey.number("Skipped");
      locked += ofKey.number("Locked");
      if (endedLock.isEmpty() && !ofKey.text("EndedLock").isEmpty()) {
        endedLock = Optional.of(ofKey.text("EndedLock"));
      }
      for (JsonObject change : ofKey.objects("Changes")) {
        requireOnlyContent(change);
        changes.add(change);
      }
      changes.sort(Comparator.comparingInt(change -> LOSSES_FIRST.indexOf(change.text("Change"))));
      changes.subList(Math.min(changes.size(), MAX_CHANGES), changes.size()).clear();
    }
    KeyEdits edits = proposed.without(skipped);
    JsonObject preview =
        new JsonObject()
            .put("At", at)
            .put("Index", Long.parseLong(edits.keys().index()))
            .put("Written", edits.plan().writes().size())
            .put("Deleted", edits.plan().deletions().size())
            .put("Locked", locked);
    if (ofSessions > 0) {
      preview.put("Skipped", ofSessions);
    }
    endedLock.ifPresent(key -> preview.put("EndedLock", key));
    return new PlannedRollback(edits, preview.put("Changes", changes));
  }

  /// The empty name is no key, so it stands for all.
  private static JsonObject previewOf(Client client, String key, String point) {
    Request request = KvCalls.rollback(client, key, point, true);
    request.paramIf(key.isEmpty(), "recurse", "");
    return request.sendOk().requiredObject();
  }

  private static void requireOnlyContent(JsonObject change) {
    boolean changesTtl =
        !change.text("Change").equals("deleted")
            && !change.text("TTL").equals(change.text("OldTTL"));
    if (changesTtl || change.isTrue("RestoresChecks")) {
      throw new CommandError(
          "Error! Nothing was written: with -guard or -exclude, a rollback cannot restore the TTL"
              + " or health checks of "
              + Quoting.go(change.text("Key")),
          List.of("Roll back that key alone first, or exclude it."));
    }
  }

  /// @throws CommandError if a key has changed after the index of a plan
  void requireUnchangedSince(String index) {
    if (new BigInteger(edits.keys().index()).compareTo(new BigInteger(index)) > 0) {
      throw edits.keys().changedSince(index);
    }
  }
}
