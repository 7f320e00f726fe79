package org.consulkv.state.coordinate;

import java.util.List;
import org.consulkv.state.Command;

/// A change to network coordinates.
public sealed interface CoordinateCommand extends Command {

  /// Sets the coordinates of several nodes. Nodes that are not in the catalog are skipped.
  record Update(List<NodeCoordinate> coordinates) implements CoordinateCommand {
    public Update {
      coordinates = List.copyOf(coordinates);
    }
  }
}
