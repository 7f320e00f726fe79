package org.consulkv.folder;

import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.base.text.Quoting;
import org.consulkv.directory.Exclusions;
import org.consulkv.protocol.api.KvPair;

/// The files that a folder of keys makes.
///
/// @param values by the names of the keys without the prefix
/// @param warnings one for each key that holds data, and yet makes no file
public record KeyFiles(SortedMap<String, byte[]> values, List<String> warnings) {

  /// The flags by which Consul's clients recognize the keys of a semaphore.
  private static final long SEMAPHORE_FLAGS = 0xe0f69a2baa414de0L;

  /// @param exclusions only its patterns apply: a name that starts with a dot makes a file
  public static KeyFiles of(SyncedPrefix keys, Exclusions exclusions) {
    SortedMap<String, byte[]> values = new TreeMap<>(keys.values());
    values.keySet().removeIf(name -> isControl(name) || exclusions.hasPatternFor(name));
    SortedMap<String, String> warnings = new TreeMap<>();
    for (String name : values.keySet()) {
      boolean isFolder = name.isEmpty() || name.endsWith("/");
      if (isFolder || Exclusions.isReserved(name)) {
        String key = Quoting.printable(keys.prefix() + name);
        String reason = isFolder ? "it ends with a slash" : "its name is reserved";
        warnings.put(name, "Warning! The key \"" + key + "\" makes no file, because " + reason);
      }
    }
    values.keySet().removeAll(warnings.keySet());
    return new KeyFiles(values, List.copyOf(warnings.values()));
  }

  /// Whether a key steers a rollout or a lock, in this folder or in one below. It makes no file and
  /// no version, and a sync does not prune it.
  public static boolean isControl(String name) {
    String last = lastPart(name);
    return last.equals(UrgentKey.NAME)
        || last.equals(".lock")
        || Arrays.stream(name.split("/", -1))
            .anyMatch(part -> part.startsWith("..") && !part.equals(".."));
  }

  /// Whether a write of this key is an order to the readers of its folder, which no copy may
  /// repeat.
  public static boolean steersRollout(String key) {
    String last = lastPart(key);
    return last.equals(UrgentKey.NAME) || last.equals(RetryKey.NAME);
  }

  /// Whether the key stands for a session that holds or awaits a semaphore. One that a script has
  /// made has no flags, but the name of its session.
  public static boolean isContender(KvPair pair) {
    String last = lastPart(pair.key());
    return pair.flags() == SEMAPHORE_FLAGS
        ? !last.equals(".lock")
        : !last.isEmpty() && last.equals(pair.session());
  }

  private static String lastPart(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }
}
