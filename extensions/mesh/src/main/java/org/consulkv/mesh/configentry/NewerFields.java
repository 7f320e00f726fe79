package org.consulkv.mesh.configentry;

import java.util.LinkedHashSet;
import java.util.Set;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.mesh.configentry.FieldType.Field;
import org.consulkv.mesh.configentry.FieldType.ListOf;
import org.consulkv.mesh.configentry.FieldType.MapOf;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;

/// Finds the settings of a configuration entry that a release of Consul would ignore.
public final class NewerFields {
  /// A field that the release lacks.
  ///
  /// @param path of the first setting in it, such as `TLS.Incoming.TLSMinVersion` for `TLS`
  public record Found(String name, String path) implements Comparable<Found> {
    @Override
    public int compareTo(Found other) {
      return OrderedKey.compare(this, other);
    }
  }

  private NewerFields() {}

  /// Returns the outermost fields that have a value and are newer than Consul 1.`minor`.
  public static Set<Found> of(ConfigEntry entry, int minor) {
    Set<Found> found = new LinkedHashSet<>();
    collect(ConfigKinds.fields(entry.kind()).orElseThrow(), entry.data(), "", minor, found);
    return found;
  }

  private static void collect(
      FieldType type, ConfigValue value, String path, int minor, Set<Found> found) {
    if (type instanceof ListOf list && value instanceof Items given) {
      given.items().forEach(each -> collect(list.element(), each, path, minor, found));
    } else if (type instanceof MapOf map && value instanceof Fields given) {
      given.fields().values().forEach(each -> collect(map.value(), each, path, minor, found));
    } else if (type instanceof Struct struct && value instanceof Fields given) {
      for (Field field : struct.fields()) {
        ConfigValue inner = given.fields().getOrDefault(field.name(), Fields.NONE);
        if (field.sinceMinor() <= minor) {
          collect(field.type(), inner, path + field.name() + ".", minor, found);
        } else if (!ConfigStructs.isZero(inner)) {
          found.add(new Found(field.name(), path + firstSetting(field, inner)));
        }
      }
    }
  }

  private static String firstSetting(Field outer, ConfigValue value) {
    if (outer.type() instanceof Struct struct && value instanceof Fields given) {
      for (Field field : struct.fields()) {
        ConfigValue inner = given.get(field.name());
        if (inner != null && !ConfigStructs.isZero(inner)) {
          return outer.name() + "." + firstSetting(field, inner);
        }
      }
    }
    return outer.name();
  }
}
