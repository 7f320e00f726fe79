package org.consulkv.runtime.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.ports.LogStatus.Peer;

/// The identity of a cluster: the id from its bootstrap, followed by one id for each recovery with
/// `peers.json`. It shows which of two identities of a cluster is newer.
///
/// Servers refuse Raft messages of another identity, so lost servers that return cannot form a
/// majority with recovered ones. The id of a recovery is a hash of the previous id and the new
/// members: with a counter, servers that were recovered with different files would accept each
/// other.
///
/// @param ids the oldest first; empty for a server without a cluster
record ClusterIdentity(List<String> ids) {
  /// The identity of a server without a cluster.
  static final ClusterIdentity NONE = new ClusterIdentity(List.of());

  /// Limits the length of an identity, which is part of every Raft message. A server that missed
  /// more recoveries than this is still refused, but cannot detect that the cluster is newer.
  private static final int MAX_IDS = 16;

  /// Replaces the missing id of a single server that was started by a release without cluster
  /// identities.
  private static final String UNNAMED = "unnamed";

  private static final String SEPARATOR = "/";
  private static final Pattern FORMAT = Pattern.compile("([\\w-]{1,64}(/[\\w-]{1,64}){0,15})?");

  ClusterIdentity {
    ids = List.copyOf(ids.subList(Math.max(0, ids.size() - MAX_IDS), ids.size()));
  }

  /// Parses the result of [#toString].
  ///
  /// @throws IllegalArgumentException if the text is malformed
  static ClusterIdentity parse(String text) {
    if (!FORMAT.matcher(text).matches()) {
      throw new IllegalArgumentException("malformed cluster identity");
    }
    return text.isEmpty() ? NONE : new ClusterIdentity(List.of(text.split(SEPARATOR, -1)));
  }

  boolean isNone() {
    return ids.isEmpty();
  }

  /// The oldest id, which a recovery keeps; empty for [#NONE].
  String origin() {
    return isNone() ? "" : ids.getFirst();
  }

  /// Whether the cluster was ever recovered.
  boolean isRecovered() {
    return ids.size() > 1;
  }

  /// Whether this is the identity of the same cluster after a recovery.
  boolean isNewerThan(ClusterIdentity other) {
    return !isNone()
        && !other.isNone()
        && ids.subList(0, ids.size() - 1).contains(other.ids.getLast());
  }

  /// Returns the identity after a recovery. Servers with the same identity that recover with the
  /// same members get the same new identity. Addresses are ignored, because they may be written
  /// differently.
  ClusterIdentity recoveredWith(List<Peer> members) {
    List<String> before = isNone() ? List.of(UNNAMED) : ids;
    String list =
        members.stream()
            .map(member -> member.id() + (member.voter() ? " voter" : " non-voter"))
            .sorted()
            .collect(Collectors.joining("\n"));
    String seed = before.getLast() + "\n" + list;
    List<String> after = new ArrayList<>(before);
    after.add(UUID.nameUUIDFromBytes(seed.getBytes(UTF_8)).toString());
    return new ClusterIdentity(after);
  }

  @Override
  public String toString() {
    return String.join(SEPARATOR, ids);
  }
}
