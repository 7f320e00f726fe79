package org.consulkv.server.engine.view;

import org.consulkv.server.engine.log.ReplicaStatus;

/// Describes the state and the token with which a server has answered. An agent decides from it how
/// old an answer is, and which of its earlier answers are no longer valid.
///
/// @param cluster a hash of the cluster's identity, which a recovery changes; 0 if the server has
///   no state, so that the answer proves nothing
/// @param restoreIndex the index of the last restore of a snapshot. Together with the cluster it
///   identifies the [Timeline]
/// @param stateIndex an index of the state that includes the answer
/// @param repairIndex this server's answers from states up to this index may have been wrong,
///   because its state had diverged; 0 if it never has since its start
/// @param purgeIndex that of the last purge of a key
/// @param permissions a hash of the token's rules; 0 if no token was checked
/// @param expiresInMillis the remaining life of the token; 0 if it does not expire
/// @param process a random number that the answering server has drawn at its start; 0 if unknown
public record Provenance(
    long cluster,
    long restoreIndex,
    long stateIndex,
    long repairIndex,
    long purgeIndex,
    long permissions,
    long expiresInMillis,
    ReplicaStatus.Contact contact,
    long process) {
  public static final Provenance NONE =
      new Provenance(0, 0, 0, 0, 0, 0, 0, ReplicaStatus.Contact.NONE, 0);

  public Provenance withProcess(long other) {
    return new Provenance(
        cluster,
        restoreIndex,
        stateIndex,
        repairIndex,
        purgeIndex,
        permissions,
        expiresInMillis,
        contact,
        other);
  }

  /// Whether equal indexes mean equal states in both.
  public boolean hasTimelineOf(Provenance other) {
    return cluster == other.cluster && restoreIndex == other.restoreIndex;
  }

  /// The same, for an answer that is known to be part of a state with at least this index.
  public Provenance atLeast(long index) {
    return index <= stateIndex
        ? this
        : new Provenance(
            cluster,
            restoreIndex,
            index,
            repairIndex,
            purgeIndex,
            permissions,
            expiresInMillis,
            contact,
            process);
  }
}
