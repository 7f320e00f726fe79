package org.consulkv.state.acl;

/// A named set of grants that tokens can be linked to.
public record Role(
    AclId id, String name, String description, Grants grants, long createIndex, long modifyIndex)
    implements AclEntry {

  @Override
  public Role withIndexes(long created, long modified) {
    return new Role(id, name, description, grants, created, modified);
  }
}
