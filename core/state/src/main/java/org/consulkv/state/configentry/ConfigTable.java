package org.consulkv.state.configentry;

import com.google.protobuf.CodedOutputStream;
import org.consulkv.state.Index;
import org.consulkv.state.Table;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// The configuration entries.
public final class ConfigTable {
  /// The name and its key, in which a character takes up to two and three bytes.
  private static final int NAME_COPIES = 5;

  /// A change of one entry lists all others, to validate their chains.
  private static final int VALIDATION_BYTES = 96;

  private ConfigTable() {}

  static final Index<ConfigEntry, ConfigEntry.Key> ID =
      Index.unique("id", ConfigEntry::key, key -> Index.nameKey(key.kind(), key.name()));

  public static final Table<ConfigEntry> TABLE =
      Table.of(12, ConfigEntryCodec.CONFIG_ENTRY, ConfigEntry::modifyIndex, ID)
          .withRowBytes(entry -> NAME_COPIES * entry.name().length() + bytes(entry.data()))
          .withCascadeBytes((_, _) -> VALIDATION_BYTES);

  /// Approximate memory of a value.
  private static int bytes(ConfigValue value) {
    return switch (value) {
      case Absent _, Flag _, Numeric _ -> 24;
      case Text text -> 48 + CodedOutputStream.computeStringSizeNoTag(text.text());
      case Items list -> list.items().stream().mapToInt(ConfigTable::bytes).sum() + 32;
      case Fields map ->
          map.fields().entrySet().stream()
                  .mapToInt(field ->
                      100
                          + CodedOutputStream.computeStringSizeNoTag(field.getKey())
                          + bytes(field.getValue()))
                  .sum()
              + 64;
    };
  }
}
