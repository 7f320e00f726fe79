package org.consulkv.registry.local;

import org.consulkv.base.text.FoldedName;
import org.jspecify.annotations.Nullable;

/// An entry that an agent writes to the catalog: its node, or a service or check by its id. Items
/// with two spellings of one id are equal.
public sealed interface CatalogItem {
  String id();

  /// The type of the item for the log: `node`, `service` or `check`.
  default String kind() {
    return switch (this) {
      case OfNode _ -> "node";
      case OfService _ -> "service";
      case OfCheck _ -> "check";
    };
  }

  /// The node, by its name.
  record OfNode(String id) implements CatalogItem {}

  /// A service.
  record OfService(String id) implements CatalogItem {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof OfService that && FoldedName.same(id, that.id);
    }

    @Override
    public int hashCode() {
      return FoldedName.of(id).hashCode();
    }
  }

  /// A check.
  record OfCheck(String id) implements CatalogItem {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof OfCheck that && FoldedName.same(id, that.id);
    }

    @Override
    public int hashCode() {
      return FoldedName.of(id).hashCode();
    }
  }
}
