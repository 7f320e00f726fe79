package org.consulkv.state.acl;

/// A named set of grants that tokens can be linked to.
///
/// @param accessIndex see [AclEntry#accessIndex]
public record Role(
    AclId id,
    String name,
    String description,
    Grants grants,
    long createIndex,
    long modifyIndex,
    long accessIndex)
    implements AclEntry {

  public Role(
      AclId id,
      String name,
      String description,
      Grants grants,
      long createIndex,
      long modifyIndex) {
    this(id, name, description, grants, createIndex, modifyIndex, 0);
  }

  /// This role as the successor of another version.
  Role following(Role before) {
    return grants.equals(before.grants)
        ? new Role(
            id, name, description, grants, createIndex, modifyIndex, before.lastGrantChange())
        : this;
  }

  @Override
  public Role withIndexes(long created, long modified) {
    return new Role(id, name, description, grants, created, modified);
  }
}
