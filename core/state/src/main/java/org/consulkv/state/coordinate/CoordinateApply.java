package org.consulkv.state.coordinate;

import org.consulkv.state.Index;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.coordinate.CoordinateCommand.Update;

public final class CoordinateApply {
  private CoordinateApply() {}

  public static Outcome apply(Transaction txn, CoordinateCommand command) {
    return switch (command) {
      case Update update -> {
        for (NodeCoordinate coordinate : update.coordinates()) {
          if (txn.first(CatalogTables.NODE_NAME, coordinate.node()).isPresent()
              && !AgentlessNode.is(txn, coordinate.node())) {
            txn.put(CoordinateTable.TABLE, coordinate.withIndex(txn.index()));
          }
        }
        yield new CoordinateOutcome.Updated();
      }
    };
  }

  /// Removes the coordinates of a node.
  public static void remove(Transaction txn, String node) {
    txn.removePrefix(CoordinateTable.TABLE, Index.nameKey(node));
  }
}
