package org.consulkv.server.keyvalue.keycheck;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.consulkv.server.discovery.removal.RemovalBrake;
import org.consulkv.server.discovery.removal.RemovalBrake.Group;
import org.consulkv.state.kv.Key;

/// Counts the keys with a `DeleteAfter` and the failing ones among them, for the [RemovalBrake]: in
/// each folder without its subfolders, and in all.
///
/// Threading: confined to one round.
final class FolderCounts {
  private final Map<String, Group> groups = new HashMap<>();

  /// A key without a slash belongs only to the group of all keys, whose name is empty too.
  static String folderOf(Key key) {
    String text = key.text();
    return text.substring(0, text.lastIndexOf('/') + 1);
  }

  void add(Key key, boolean failing) {
    add(RemovalBrake.ALL, failing);
    String folder = folderOf(key);
    if (!folder.equals(RemovalBrake.ALL)) {
      add(folder, failing);
    }
  }

  private void add(String name, boolean failing) {
    groups.merge(
        name,
        new Group(name, failing ? 1 : 0, 1),
        (sum, one) -> new Group(sum.name(), sum.failing() + one.failing(), sum.total() + 1));
  }

  Collection<Group> groups() {
    return groups.values();
  }
}
