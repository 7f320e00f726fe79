package org.consulkv.state.configentry;

import static org.consulkv.state.configentry.ConfigEntry.GLOBAL;
import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The configuration entries as they are, or as they would be after a change.
///
/// @param changed the entry that would be written or removed; null if there is no change
/// @param after that entry after the change; null if it would be removed
record ConfigLookup(
    StateView view,
    WatchSet watches,
    ConfigEntry.@Nullable Key changed,
    @Nullable ConfigEntry after) {

  /// Comparing this many characters of a name costs as much as visiting a row.
  private static final int CHARS_PER_ROW = 64;

  static ConfigLookup of(StateView view, WatchSet watches) {
    return new ConfigLookup(view, watches, null, null);
  }

  /// Returns null if there is no such entry.
  @Nullable Fields data(String kind, String name) {
    Fields data = find(kind, name);
    view.visit(name.length() / CHARS_PER_ROW + (data == null ? 0 : references(data)));
    return data;
  }

  /// Counts the services that an entry names, which its reader is going to visit.
  private static long references(Fields entry) {
    long rows = ConfigEntry.failoverReferences(entry).size();
    for (Fields split : entry.objects("Splits")) {
      rows += 1 + split.text("Service").length() / CHARS_PER_ROW;
    }
    for (Fields route : entry.objects("Routes")) {
      rows += 1 + route.object("Destination").text("Service").length() / CHARS_PER_ROW;
    }
    return rows;
  }

  private @Nullable Fields find(String kind, String name) {
    if (changed != null && kind.equals(changed.kind()) && FoldedName.same(name, changed.name())) {
      return after == null ? null : after.data();
    }
    return view.first(ConfigTable.ID, new ConfigEntry.Key(kind, name), watches)
        .map(ConfigEntry::data)
        .orElse(null);
  }

  /// All entries of a kind, in the order of their names; a changed one comes last.
  List<ConfigEntry> all(String kind) {
    List<ConfigEntry> all = new ArrayList<>();
    TreeScan<ConfigEntry> entries = view.prefix(ConfigTable.ID, Index.nameKey(kind), watches);
    for (ConfigEntry entry = entries.next(); entry != null; entry = entries.next()) {
      if (changed == null
          || !kind.equals(changed.kind())
          || !FoldedName.same(entry.name(), changed.name())) {
        all.add(entry);
      }
    }
    if (after != null && kind.equals(after.kind())) {
      all.add(after);
    }
    return all;
  }

  /// The protocol of a service: from its own defaults, otherwise from the global proxy defaults,
  /// otherwise `tcp`.
  String protocol(String service) {
    Fields defaults = data(SERVICE_DEFAULTS, service);
    String protocol = defaults == null ? "" : defaults.text("Protocol");
    if (protocol.isEmpty()) {
      Fields global = data(PROXY_DEFAULTS, GLOBAL);
      protocol = global == null ? "" : global.object("Config").text("protocol");
    }
    return protocol.isEmpty() ? "tcp" : protocol;
  }
}
