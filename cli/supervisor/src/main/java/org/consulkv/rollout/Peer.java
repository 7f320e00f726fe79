package org.consulkv.rollout;

import org.consulkv.rollout.Instance.State;

/// An instance that reads the same folder as the one that looks, which is a peer too.
///
/// @param published with the indexes of the current cluster
record Peer(Instance instance, Publication published) {

  String name() {
    return instance.name();
  }

  boolean is(State state) {
    return instance.state() == state;
  }

  /// A warning is no failure, because such an instance is still in discovery.
  boolean serves() {
    return is(State.PASSING) || is(State.WARNING);
  }

  boolean runs(Revision revision) {
    return published.loaded().version().equals(revision.version());
  }

  boolean hasLoadedInWave() {
    return published.wave() != Waves.NONE;
  }

  /// False for the Java libraries, which neither take turns nor prove what they load.
  boolean judgesItself() {
    return published.proven() != null;
  }

  boolean hasProven(Revision revision) {
    return judgesItself() && runs(revision) && !published.isOnProbation();
  }

  boolean hasFault() {
    return !published.fault().isEmpty();
  }

  /// The claim of a process that may be dead holds no other up.
  boolean claimsTurn() {
    return !published.claim().isEmpty() && !instance.isAbsent();
  }

  /// Whether it restarts with files that may be bad, or to recover from such. It may never pass.
  boolean restartsAtRisk() {
    return instance.isRestarting() && (published.isOnProbation() || published.isHarmed());
  }

  /// Whether it restarts at risk because of a turn, so that others wait for it.
  boolean restartsInWave() {
    return restartsAtRisk() && (hasLoadedInWave() || published.isHarmed());
  }

  /// Whether it is the canary only if no other instance can be.
  boolean standsAside() {
    return hasFault() || is(State.MAINTENANCE);
  }

  /// Whether it is out of discovery because of a version that it has loaded in its turn.
  boolean isHarmed() {
    boolean failsOnProbation = is(State.FAILING) && hasLoadedInWave() && published.isOnProbation();
    return failsOnProbation || (published.isHarmed() && (is(State.FAILING) || is(State.STARTING)));
  }
}
