package org.consulkv.gossip.serf;

import java.util.Map;
import org.consulkv.base.collection.HashTables;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.ProtocolVersions;

/// A member of the pool.
///
/// @param tags names and values with which the member describes itself, such as its role
public record Member(
    String name,
    Address address,
    Map<String, String> tags,
    MemberStatus status,
    ProtocolVersions versions) {
  public Member {
    tags = HashTables.copyOf(tags);
  }

  Member with(MemberStatus newStatus) {
    return new Member(name, address, tags, newStatus, versions);
  }
}
