package org.consulkv.state.configentry;

import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// The configuration entries.
public final class ConfigTable {
  private ConfigTable() {}

  static final Index<ConfigEntry, ConfigEntry.Key> ID =
      Index.unique("id", ConfigEntry::key, key -> Index.nameKey(key.kind(), key.name()));

  public static final Table<ConfigEntry> TABLE =
      Table.of(12, "config-entries", ConfigCodec.ENTRY, ConfigEntry::modifyIndex, ID)
          .withRowBytes(entry -> ConfigCodec.bytes(entry.data()));
}
