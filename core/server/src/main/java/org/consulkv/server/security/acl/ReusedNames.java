package org.consulkv.server.security.acl;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.radix.WatchSet;

/// Keeps the policies and roles of a replica whose names a batch of replication gives to others.
///
/// Applying the batch would delete them while tokens still link to them, and they may deny
/// something. With a temporary name they stay in effect until a later batch updates or deletes
/// them.
final class ReusedNames {
  private final Snapshot replica;

  // What the batch itself writes or deletes.
  private final Set<AclId> policies;
  private final Set<AclId> roles;

  private ReusedNames(Snapshot replica, AclCommand.Replicate batch) {
    this.replica = replica;
    policies = new HashSet<>(batch.deletedPolicies());
    roles = new HashSet<>(batch.deletedRoles());
    for (AclEntry entry : batch.entries()) {
      if (entry instanceof Policy policy) {
        policies.add(policy.id());
      } else if (entry instanceof Role role) {
        roles.add(role.id());
      }
    }
  }

  /// The commands to apply before the batch. Each has one entry, which limits its size.
  static List<AclCommand.Replicate> renames(Snapshot replica, AclCommand.Replicate batch) {
    ReusedNames names = new ReusedNames(replica, batch);
    return batch.entries().stream()
        .flatMap(entry -> names.renamedOwner(entry).stream())
        .map(owner -> new AclCommand.Replicate(List.of(owner), List.of(), List.of(), List.of()))
        .toList();
  }

  private Optional<AclEntry> renamedOwner(AclEntry entry) {
    return switch (entry) {
      case Policy policy ->
          AclQueries.policy(replica, WatchSet.NONE, policy.name())
              .value()
              .filter(owner -> !policies.contains(owner.id()))
              .map(ReusedNames::renamed);
      case Role role ->
          AclQueries.role(replica, WatchSet.NONE, role.name())
              .value()
              .filter(owner -> !roles.contains(owner.id()))
              .map(ReusedNames::renamed);
      default -> Optional.empty();
    };
  }

  private static AclEntry renamed(Policy old) {
    return new Policy(
        old.id(), temporaryName(old.id()), old.description(), old.rules(), old.datacenters(), 0, 0);
  }

  private static AclEntry renamed(Role old) {
    return new Role(old.id(), temporaryName(old.id()), old.description(), old.grants(), 0, 0);
  }

  private static String temporaryName(AclId id) {
    return "replicating-" + id;
  }
}
