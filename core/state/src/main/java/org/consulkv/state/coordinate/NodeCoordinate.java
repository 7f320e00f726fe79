package org.consulkv.state.coordinate;

/// The network coordinate of a node.
///
/// @param node the node's name
/// @param segment the network segment in which it was measured; empty for the whole network
/// @param modifyIndex the index at which it was last written; not part of the API
public record NodeCoordinate(String node, String segment, Coordinate coordinate, long modifyIndex) {

  public NodeCoordinate(String node, String segment, Coordinate coordinate) {
    this(node, segment, coordinate, 0);
  }

  NodeCoordinate withIndex(long index) {
    return new NodeCoordinate(node, segment, coordinate, index);
  }
}
