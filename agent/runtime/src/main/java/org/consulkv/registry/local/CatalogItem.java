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
  record OfNode(String id) implements CatalogItem, Comparable<OfNode> {
    @Override
    public int compareTo(OfNode other) {
      return id.compareTo(other.id);
    }
  }

  /// A service.
  record OfService(String id) implements CatalogItem, Comparable<OfService> {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof OfService that && FoldedName.same(id, that.id);
    }

    @Override
    public int hashCode() {
      return 2 * FoldedName.of(id).hashCode();
    }

    @Override
    public int compareTo(OfService other) {
      return FoldedName.ORDER.compare(id, other.id);
    }
  }

  /// A check.
  record OfCheck(String id) implements CatalogItem, Comparable<OfCheck> {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof OfCheck that && FoldedName.same(id, that.id);
    }

    /// Differs from that of any service, because a hash table cannot compare the two classes.
    @Override
    public int hashCode() {
      return 2 * FoldedName.of(id).hashCode() + 1;
    }

    @Override
    public int compareTo(OfCheck other) {
      return FoldedName.ORDER.compare(id, other.id);
    }
  }
}
