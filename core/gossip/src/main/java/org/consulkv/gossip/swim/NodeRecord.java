package org.consulkv.gossip.swim;

/// A member and its state, as members exchange them when they synchronize their full state.
///
/// @param incarnation counts how often the member announced or refuted; the higher incarnation wins
public record NodeRecord(Node node, long incarnation, NodeState state) {}
