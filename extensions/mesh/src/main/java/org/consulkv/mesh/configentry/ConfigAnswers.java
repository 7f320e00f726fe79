package org.consulkv.mesh.configentry;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consulkv.base.text.GoDuration;
import org.consulkv.mesh.configentry.FieldType.Field;
import org.consulkv.mesh.configentry.FieldType.ListOf;
import org.consulkv.mesh.configentry.FieldType.MapOf;
import org.consulkv.mesh.configentry.FieldType.Scalar;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.mesh.configentry.FieldType.Zero;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// Converts stored entries to the form that Consul's client for Go decodes. The stored form, which
/// all releases share, has every duration as text.
public final class ConfigAnswers {
  private ConfigAnswers() {}

  public static ConfigEntry of(ConfigEntry stored) {
    Fields data = struct(ConfigKinds.fields(stored.kind()).orElseThrow(), stored.data());
    return new ConfigEntry(
        stored.kind(), stored.name(), data, stored.createIndex(), stored.modifyIndex());
  }

  /// Converts the field `LoadBalancer` of a resolver.
  public static Fields loadBalancer(Fields stored) {
    return struct(ConfigKinds.LOAD_BALANCER, stored);
  }

  private static Fields struct(Struct struct, Fields stored) {
    Map<String, ConfigValue> shown = new LinkedHashMap<>(stored.fields());
    for (Field field : struct.fields()) {
      shown.computeIfPresent(field.name(), (_, value) -> convert(field.type(), value));
      if (field.zero() == Zero.ANSWERED) {
        shown.putIfAbsent(field.name(), new Numeric(0));
      }
    }
    return new Fields(shown);
  }

  private static ConfigValue convert(FieldType type, ConfigValue value) {
    return switch (value) {
      case Text(String text) when type == Scalar.NANOS ->
          new Numeric((double) GoDuration.parse(text).toNanos());
      case Items given when type instanceof ListOf list ->
          new Items(given.items().stream().map(each -> convert(list.element(), each)).toList());
      case Fields given when type instanceof Struct struct -> struct(struct, given);
      case Fields given when type instanceof MapOf map -> {
        Map<String, ConfigValue> entries = new LinkedHashMap<>(given.fields());
        entries.replaceAll((_, each) -> convert(map.value(), each));
        yield new Fields(entries);
      }
      default -> value;
    };
  }
}
