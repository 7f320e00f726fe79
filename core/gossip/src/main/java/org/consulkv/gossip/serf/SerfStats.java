package org.consulkv.gossip.serf;

/// Statistics for operators.
///
/// @param healthScore the local health score of Lifeguard; 0 is healthy
/// @param memberTime the time of the clock that orders intents
/// @param intentQueue membership updates and intents that are still to be broadcast
public record SerfStats(
    int healthScore,
    long memberTime,
    long eventTime,
    long queryTime,
    int intentQueue,
    int eventQueue,
    int queryQueue,
    int coordinateResets) {
  /// Before the first step.
  public static final SerfStats NONE = new SerfStats(0, 0, 0, 0, 0, 0, 0, 0);
}
