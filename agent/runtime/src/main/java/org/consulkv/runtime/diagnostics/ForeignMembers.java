package org.consulkv.runtime.diagnostics;

import java.util.List;

/// The problems that a server has found with members of its pool that run another product.
///
/// @param conflicts the names of servers that run although this one has replaced them
/// @param unsupported the client agents that are not served correctly, each with the reason
/// @param stranded the number of client agents that have no server
public record ForeignMembers(List<String> conflicts, List<String> unsupported, int stranded) {
  public static final ForeignMembers NONE = new ForeignMembers(List.of(), List.of(), 0);
}
