package org.consulkv.state;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// The tables of a database.
public final class Schema {
  private final List<Table<?>> tables;
  private final Map<String, Table<?>> byName;
  private final Set<Class<?>> rowTypes;

  /// @param tables in the order of their numbers, which is also their order in snapshots
  public Schema(List<Table<?>> tables) {
    this.tables = List.copyOf(tables);
    byName =
        tables.stream()
            .collect(
                Collectors.collectingAndThen(
                    Collectors.toMap(Table::name, Function.identity()),
                    Collections::unmodifiableMap));
    rowTypes =
        tables.stream()
            .map(table -> table.codec().type())
            .collect(
                Collectors.collectingAndThen(Collectors.toSet(), Collections::unmodifiableSet));
    for (int i = 0; i < tables.size(); i++) {
      Invariant.check(
          tables.get(i).number() == i,
          "table %s is not at the position of its number",
          tables.get(i));
    }
  }

  public List<Table<?>> tables() {
    return tables;
  }

  boolean isRow(Object value) {
    return rowTypes.contains(value.getClass());
  }

  @Nullable Table<?> named(String name) {
    return byName.get(name);
  }
}
