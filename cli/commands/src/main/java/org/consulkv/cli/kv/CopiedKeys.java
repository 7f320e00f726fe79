package org.consulkv.cli.kv;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.WatchKeyNames;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.FolderWatch;
import org.consulkv.folder.KeyFiles;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;

/// One side of a copy or a comparison: a key, or a folder if its name ends with a slash. A single
/// key has the empty name.
///
/// It omits what belongs to running programs, because a copy would outlast them: the keys of locks,
/// rollouts and shared watches, and those that end with their session.
///
/// @param ttls of the keys that have one
/// @param checked the names of the keys that have health checks
/// @param omitted the names of the keys of running programs
record CopiedKeys(
    SyncedPrefix keys, Map<String, String> ttls, Set<String> checked, Set<String> omitted) {
  private static final String NO_TTL = "0s";

  /// Returns the source and the target. A target that ends with a slash gets the name of a key.
  static List<String> names(List<String> arguments) {
    List<String> names = arguments.stream().map(it -> KeyArgument.of(List.of(it))).toList();
    if (names.size() != 2 || names.contains("")) {
      throw new CommandError("Error! Expected two keys or folders, after the options");
    }
    String source = names.getFirst();
    String target = names.getLast();
    if (source.endsWith("/")) {
      target = FolderWatch.folder(target);
    } else if (target.endsWith("/")) {
      target += source.substring(source.lastIndexOf('/') + 1);
    }
    if (!KvCalls.fitsInPath(source) || !KvCalls.fitsInPath(target)) {
      throw new CommandError("Error! A name must not have a part that is empty, . or ..");
    }
    return List.of(source, target);
  }

  static CopiedKeys read(Client client, String path, List<String> excluded, Terminal terminal) {
    boolean isFolder = path.endsWith("/");
    var exclusions = new Exclusions(true, excluded);
    var ephemeral = new EphemeralKeys(client, terminal);
    Map<String, String> ttls = new HashMap<>();
    Set<String> checked = new TreeSet<>();
    Set<String> omitted = new TreeSet<>();
    Predicate<KvPair> selected =
        pair -> {
          String name = pair.key().substring(path.length());
          boolean isNamed = isFolder ? !exclusions.hasPatternFor(name) : name.isEmpty();
          boolean isOmitted =
              !isNamed
                  || (isFolder && KeyFiles.isControl(name))
                  || WatchKeyNames.matches(pair.key())
                  || KeyFiles.isContender(pair)
                  || ephemeral.includes(pair);
          if (isNamed && isOmitted) {
            omitted.add(name);
          }
          if (!isOmitted && !pair.ttl().isEmpty()) {
            ttls.put(name, pair.ttl());
          }
          if (!isOmitted && pair.health() != null) {
            checked.add(name);
          }
          return !isOmitted;
        };
    terminal.progress().step("Reading " + Quoting.printable(path));
    SyncedPrefix keys = SyncedPrefix.readDetails(client, path, selected);
    if (isFolder && keys.filtered() && !ExcludedKeys.areHidden(client, path, excluded)) {
      throw KeyEdits.hiddenKeys(path, "this command");
    }
    return new CopiedKeys(keys, ttls, checked, omitted);
  }

  /// @param hints further ones for a single key that is missing
  /// @throws CommandError if there is no key
  CopiedKeys required(String... hints) {
    String path = keys.prefix();
    if (keys.values().isEmpty() && !omitted.isEmpty()) {
      throw inUse(omitted.iterator().next());
    } else if (keys.values().isEmpty()) {
      throw path.endsWith("/")
          ? new CommandError("Error! The folder " + Quoting.go(path) + " has no keys")
          : new CommandError(
              "Error! No key exists at: " + Quoting.printable(path),
              Stream.concat(
                      Stream.of("End the name with a slash if it is a folder."), Stream.of(hints))
                  .toList());
    }
    return this;
  }

  CommandError inUse(String name) {
    return new CommandError(
        "Error! "
            + Quoting.go(keys.prefix() + name)
            + " belongs to a session, a lock or a rollout. Nothing was changed.");
  }

  /// Whether a key of both has the same value and flags.
  boolean hasContentOf(CopiedKeys other, String name) {
    return Arrays.equals(keys.values().get(name), other.keys.values().get(name))
        && Objects.equals(keys.flags().get(name), other.keys.flags().get(name));
  }

  /// Returns the changes that give the target these keys, with their flags and TTLs.
  SyncPlan planFor(CopiedKeys target, boolean prunes) {
    SyncPlan ofValues = SyncPlan.of(keys.values(), target.keys.values(), _ -> false, prunes);
    SortedMap<String, byte[]> writes = new TreeMap<>();
    Map<String, String> newTtls = new HashMap<>();
    keys.values()
        .forEach((name, value) -> {
          if (!hasContentOf(target, name)
              || !Objects.equals(ttls.get(name), target.ttls.get(name))) {
            writes.put(name, value);
            if (ttls.containsKey(name) || target.ttls.containsKey(name)) {
              newTtls.put(name, ttls.getOrDefault(name, NO_TTL));
            }
          }
        });
    return new SyncPlan(
        ofValues.before(),
        writes,
        ofValues.deletions(),
        ofValues.kept(),
        keys.flags(),
        newTtls,
        List.of());
  }
}
