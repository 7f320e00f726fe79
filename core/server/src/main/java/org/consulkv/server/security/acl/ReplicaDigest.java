package org.consulkv.server.security.acl;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;

/// The hashes of the policies, roles and global tokens that a datacenter stores.
public record ReplicaDigest(List<Hash> policies, List<Hash> roles, List<Hash> tokens) {
  /// Limits that keep a command well below the largest one that the log accepts.
  private static final int MAX_ENTRY_BYTES = 512 * 1024;

  private static final int MAX_DELETIONS = 4_096;

  private static final int HASH_BYTES = 32;

  /// A hash must have its full length, so that a request cannot have many more entries than bytes.
  public record Hash(AclId id, Bytes hash) {
    public Hash {
      if (hash.length() != HASH_BYTES) {
        throw new IllegalArgumentException("a hash has " + hash.length() + " bytes");
      }
    }
  }

  static ReplicaDigest of(Snapshot state) {
    return new ReplicaDigest(
        hashes(policiesOf(state)), hashes(rolesOf(state)), hashes(tokensOf(state)));
  }

  /// Computes what makes this replica equal to the primary datacenter.
  ///
  /// If that takes several commands, revocations come first, entries come before those that link to
  /// them, and policies and roles are deleted last: a missing policy could be one that denies.
  public ReplicationReads.Changes changesTo(Snapshot primary, boolean withTokens) {
    Map<AclId, AclEntry> newPolicies = policiesOf(primary);
    Map<AclId, AclEntry> newRoles = rolesOf(primary);
    Map<AclId, AclEntry> newTokens = withTokens ? tokensOf(primary) : Map.of();
    List<AclEntry> changed = new ArrayList<>(changed(policies, newPolicies));
    changed.addAll(changed(roles, newRoles));
    changed.addAll(changed(tokens, newTokens));
    List<AclEntry> batch = firstBatch(changed);
    boolean allEntries = batch.size() == changed.size();
    var command =
        new AclCommand.Replicate(
            batch,
            deleted(tokens, newTokens),
            allEntries ? deleted(roles, newRoles) : List.of(),
            allEntries ? deleted(policies, newPolicies) : List.of());
    int deletions =
        command.deletedTokens().size()
            + command.deletedRoles().size()
            + command.deletedPolicies().size();
    return new ReplicationReads.Changes(
        command,
        allEntries && deletions < MAX_DELETIONS,
        new ReplicationReads.Indexes(
            Math.max(1, primary.lastIndex(AclTables.POLICIES)),
            Math.max(1, primary.lastIndex(AclTables.ROLES)),
            withTokens ? primary.lastIndex(AclTables.TOKENS) : 0));
  }

  private static List<AclEntry> firstBatch(List<AclEntry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += CommandCodec.encode(new AclCommand.Create(entries.get(i))).length();
      if (i > 0 && bytes > MAX_ENTRY_BYTES) {
        return entries.subList(0, i);
      }
    }
    return entries;
  }

  private static List<AclEntry> changed(List<Hash> hashes, Map<AclId, AclEntry> wanted) {
    Map<AclId, Bytes> stored = new HashMap<>();
    hashes.forEach(each -> stored.put(each.id(), each.hash()));
    return wanted.entrySet().stream()
        .filter(entry ->
            !entry.getValue().hash().equals(stored.getOrDefault(entry.getKey(), Bytes.EMPTY)))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static List<AclId> deleted(List<Hash> stored, Map<AclId, AclEntry> wanted) {
    return stored.stream()
        .map(Hash::id)
        .filter(id -> !wanted.containsKey(id))
        .limit(MAX_DELETIONS)
        .toList();
  }

  private static List<Hash> hashes(Map<AclId, AclEntry> entries) {
    return entries.entrySet().stream()
        .map(it -> new Hash(it.getKey(), it.getValue().hash()))
        .toList();
  }

  private static Map<AclId, AclEntry> policiesOf(Snapshot state) {
    return byId(AclQueries.policies(state, WatchSet.NONE).value().stream(), Policy::id);
  }

  private static Map<AclId, AclEntry> rolesOf(Snapshot state) {
    return byId(
        AclQueries.roles(state, WatchSet.NONE, Optional.empty()).value().stream(), Role::id);
  }

  /// The anonymous token is last: [AclResolver] treats a replica that has it as complete.
  private static Map<AclId, AclEntry> tokensOf(Snapshot state) {
    return byId(
        AclQueries.tokens(state, WatchSet.NONE, AclQueries.TokenFilter.ALL).value().stream()
            .filter(token -> !token.local())
            .sorted(Comparator.comparing(token -> token.accessor().equals(Token.ANONYMOUS))),
        Token::accessor);
  }

  private static <T extends AclEntry> Map<AclId, AclEntry> byId(
      Stream<T> entries, Function<T, AclId> id) {
    Map<AclId, AclEntry> byId = new LinkedHashMap<>();
    entries.forEachOrdered(entry -> byId.put(id.apply(entry), entry));
    return byId;
  }
}
