package org.consulkv.state.agentless;

import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;

/// The virtual node of agentless instances. Its row in the catalog has no id, address or checks, so
/// no failure of a machine affects it. The only row of this table exists together with that row,
/// and so tells it from an ordinary node that had its name before the name was reserved.
///
/// @param probeBytes the memory that the probes of all its checks need on the leader

public record AgentlessNode(long probeBytes, long index) {
  public static final String NAME = Node.AGENTLESS;

  /// Starts the name that the leader gives a [#conflictingNode].
  public static final String RENAMED = "agentless-renamed-";

  public static final Index<AgentlessNode, String> ID =
      Index.unique("id", _ -> NAME, Index::nameKey);

  public static final Table<AgentlessNode> TABLE =
      Table.of(35, AgentlessCodec.AGENTLESS_NODE, AgentlessNode::index, ID);

  /// Empty before the first agentless registration or session, and after the node was removed.
  public static Optional<AgentlessNode> of(StateView view) {
    return view.first(ID, NAME, WatchSet.NONE);
  }

  /// Its row in the catalog. It has no metadata, which DNS would repeat for each instance.
  public static Node row(String datacenter) {
    return new Node("", NAME, "", datacenter, null, null, Locality.NONE, 0, 0);
  }

  public static boolean hasName(String node) {
    return FoldedName.same(node, NAME);
  }

  /// Whether this is the name of the virtual node, and that exists.
  public static boolean is(StateView view, String node) {
    return hasName(node) && of(view).isPresent();
  }

  /// An ordinary node that has this name. It is from a release before 2.1, or from its snapshot.
  public static Optional<Node> conflictingNode(StateView view) {
    return view.first(CatalogTables.NODE_NAME, NAME, WatchSet.NONE).filter(_ -> of(view).isEmpty());
  }

  /// Whether only [AgentlessCommand] may write a node with this name, or anything on it.
  public static boolean isReserved(StateView view, String node) {
    return view.version() >= StateVersion.AGENTLESS && hasName(node);
  }

  /// Identifies a service or check on it.
  public static NodeScopedId scoped(String id) {
    return new NodeScopedId(NAME, id);
  }
}
