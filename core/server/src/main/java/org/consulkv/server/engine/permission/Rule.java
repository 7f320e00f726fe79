package org.consulkv.server.engine.permission;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Grants or denies access to a resource.
///
/// @param name of the resource, or the start of the names it is for; empty if the resource has none
/// @param prefix whether it is for all names that start with `name`
public record Rule(Resource resource, String name, boolean prefix, Access access)
    implements Comparable<Rule> {

  public static Rule exact(Resource resource, String name, Access access) {
    return new Rule(resource, name, false, access);
  }

  public static Rule prefix(Resource resource, String name, Access access) {
    return new Rule(resource, name, true, access);
  }

  /// The approximate memory of the rule in an [Authorizer].
  public long memoryBytes() {
    return 200 + 3L * name.length();
  }

  /// The same rule without what it grants: rules with equal targets are merged.
  Rule target() {
    return new Rule(resource, name, prefix, Access.DENY);
  }

  // Written out because every start calls them, and the generated methods are slow to link.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Rule that
        && resource == that.resource
        && name.equals(that.name)
        && prefix == that.prefix
        && access == that.access;
  }

  /// Avoids the identity of the enums, so that the rules of a set have the same order in each run.
  @Override
  public int hashCode() {
    return Objects.hash(resource.word(), name, prefix, access.word());
  }

  /// Keeps hash tables fast if many names have the same hash code.
  @Override
  public int compareTo(Rule other) {
    int order = resource.compareTo(other.resource);
    order = order != 0 ? order : name.compareTo(other.name);
    order = order != 0 ? order : Boolean.compare(prefix, other.prefix);
    return order != 0 ? order : access.compareTo(other.access);
  }
}
