package org.consulkv.membership.event;

import java.util.UUID;
import org.consulkv.base.binary.Bytes;

/// An event that a user fired.
///
/// @param nodeFilter a regular expression for names of nodes; empty for all nodes
/// @param serviceFilter a regular expression for names of services, one of which the node must
///   have; may be empty
/// @param tagFilter a regular expression for tags of such a service; may be empty
/// @param lamportTime orders the events of the datacenter; 0 until the event was sent
public record UserEvent(
    UUID id,
    String name,
    Bytes payload,
    String nodeFilter,
    String serviceFilter,
    String tagFilter,
    long lamportTime) {
  /// The version of the format, as the API reports it.
  public static final int VERSION = 1;

  /// The index of a list that ends with this event. It identifies the event and does not order
  /// events.
  public long index() {
    return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
  }
}
