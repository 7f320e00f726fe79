package org.consulkv.state.acl;

import java.time.Instant;
import java.util.List;
import org.consulkv.state.Command;

/// A change to access control. Names, limits and rules were checked before it was proposed;
/// conditions on other entries are checked when it is applied.
public sealed interface AclCommand extends Command {

  /// Creates the first management token. After that it is refused, unless `resetIndex` is the index
  /// at which the last one was created this way.
  ///
  /// @param resetIndex 0 if the operator did not ask for a reset
  record Bootstrap(Token token, long resetIndex) implements AclCommand {}

  /// Adds an entry; its id, name and secret must not be in use. The first token with the policy
  /// `global-management` counts as the result of bootstrapping.
  record Create(AclEntry entry) implements AclCommand {}

  /// Replaces an entry, which must exist: an update never recreates an entry that was deleted
  /// meanwhile.
  record Update(AclEntry entry) implements AclCommand {}

  /// Removes a token. One that does not exist counts as removed, here and below.
  record DeleteToken(AclId accessor) implements AclCommand {}

  record DeletePolicy(AclId id) implements AclCommand {}

  record DeleteRole(AclId id) implements AclCommand {}

  /// Removes an auth method with its binding rules and the tokens that it created.
  record DeleteAuthMethod(String name) implements AclCommand {}

  /// Like [DeleteAuthMethod], in a secondary datacenter: global tokens stay, because they belong to
  /// the primary datacenter's method of the same name.
  record DeleteLocalAuthMethod(String name) implements AclCommand {}

  record DeleteBindingRule(AclId id) implements AclCommand {}

  /// Sets the [TokenLimit] of a token, which must exist.
  ///
  /// @param rate 0 removes the limit
  record LimitToken(AclId accessor, int rate) implements AclCommand {}

  /// Removes the tokens that have expired.
  ///
  /// @param now the leader's time
  record RemoveExpired(Instant now) implements AclCommand {}

  /// Applies changes of the primary datacenter in a secondary one, all at once.
  ///
  /// @param entries added or replaced; an entry with the same name or secret is removed
  record Replicate(
      List<AclEntry> entries,
      List<AclId> deletedTokens,
      List<AclId> deletedRoles,
      List<AclId> deletedPolicies)
      implements AclCommand {
    public Replicate {
      entries = List.copyOf(entries);
      deletedTokens = List.copyOf(deletedTokens);
      deletedRoles = List.copyOf(deletedRoles);
      deletedPolicies = List.copyOf(deletedPolicies);
    }

    public boolean isEmpty() {
      return entries.isEmpty()
          && deletedTokens.isEmpty()
          && deletedRoles.isEmpty()
          && deletedPolicies.isEmpty();
    }
  }
}
