package org.consulkv.process;

import org.consulkv.base.text.FoldedName;
import org.consulkv.protocol.json.JsonObject;

/// Keeps the name of the virtual node out of text for people. They never chose it, so commands say
/// that an instance or session has no agent, and do not list or count that node as a machine.
/// Requests and JSON output keep the name.
public final class NodeNames {
  /// The name in the API of the virtual node of agentless instances and sessions.
  public static final String VIRTUAL = "_agentless";

  /// Stands where the node of an agentless instance would.
  public static final String NO_AGENT = "(no agent)";

  private NodeNames() {}

  public static boolean isVirtual(String name) {
    return FoldedName.same(name, VIRTUAL);
  }

  /// An ordinary node may have had the name before it was reserved. That one has an address.
  ///
  /// @param node has the fields `Node` and `Address`
  public static boolean isVirtual(JsonObject node) {
    return isVirtual(node.text("Node")) && node.text("Address").isEmpty();
  }

  /// Returns the text for the node of an instance, check or session.
  public static String shown(String name) {
    return isVirtual(name) ? NO_AGENT : name;
  }

  /// @param node has the fields `Node` and `Address`
  public static String shown(JsonObject node) {
    return isVirtual(node) ? NO_AGENT : node.text("Node");
  }
}
