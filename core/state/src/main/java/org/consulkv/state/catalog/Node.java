package org.consulkv.state.catalog;

import java.util.Map;
import java.util.Objects;
import org.consulkv.state.ImmutableCopies;
import org.jspecify.annotations.Nullable;

/// A machine in the catalog, usually one that runs an agent.
///
/// @param id its UUID as text; may be empty
/// @param name unique, ignoring case
/// @param taggedAddresses `lan`, `wan`, …; null if not given
/// @param meta metadata that the operator set; null if not given
public record Node(
    String id,
    String name,
    String address,
    String datacenter,
    @Nullable Map<String, String> taggedAddresses,
    @Nullable Map<String, String> meta,
    Locality locality,
    long createIndex,
    long modifyIndex) {
  /// The name of the virtual node; see `state.agentless.AgentlessNode`.
  public static final String AGENTLESS = "_agentless";

  public Node {
    taggedAddresses = ImmutableCopies.ordered(taggedAddresses);
    meta = ImmutableCopies.ordered(meta);
    // Most nodes share this instance.
    locality = Objects.equals(locality, Locality.NONE) ? Locality.NONE : locality;
  }

  public Node withId(String newId, String newName) {
    return new Node(
        newId,
        newName,
        address,
        datacenter,
        taggedAddresses,
        meta,
        locality,
        createIndex,
        modifyIndex);
  }

  public Node withAddress(String other) {
    return new Node(
        id, name, other, datacenter, taggedAddresses, meta, locality, createIndex, modifyIndex);
  }

  public Node withDatacenter(String other) {
    return new Node(
        id, name, address, other, taggedAddresses, meta, locality, createIndex, modifyIndex);
  }

  public Node withIndexes(long created, long modified) {
    return new Node(
        id, name, address, datacenter, taggedAddresses, meta, locality, created, modified);
  }
}
