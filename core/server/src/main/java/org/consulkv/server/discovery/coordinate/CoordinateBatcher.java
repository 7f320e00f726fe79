package org.consulkv.server.discovery.coordinate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.coordinate.CoordinateTable.InSegment;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the nodes' network coordinates and writes them to the log in batches. Every node sends
/// its coordinate again and again, and a lost one does no harm. So only the newest coordinate of
/// each node is written, at regular intervals, and those above a limit are dropped.
///
/// Threading: guarded by its own lock.
public final class CoordinateBatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinateBatcher.class);

  /// Interval between writes.
  public static final Duration PERIOD = Duration.ofSeconds(5);

  /// Maximum number of coordinates in a command.
  static final int BATCH = 128;

  /// Maximum number of commands per interval.
  static final int BATCHES = 5;

  private final CommandProposer writes;
  private final Timers timers;
  private final Map<InSegment, NodeCoordinate> waiting = new LinkedHashMap<>();
  private @Nullable Scheduled flush;
  private boolean closed;

  public CoordinateBatcher(CommandProposer writes, Timers timers) {
    this.writes = writes;
    this.timers = timers;
  }

  /// Accepts a node's coordinate. It can be read after [#PERIOD] if the node is in the catalog.
  ///
  /// @throws ApiException if the coordinate is invalid
  public synchronized void update(NodeCoordinate coordinate) {
    if (!coordinate.coordinate().isValid()) {
      throw new ApiException(ErrorKind.REFUSED, "incompatible coordinate");
    }
    FoldedName.problem("Node", coordinate.node())
        .or(() -> FoldedName.problem("Segment", coordinate.segment()))
        .ifPresent(problem -> {
          throw new ApiException(ErrorKind.BAD_REQUEST, problem);
        });
    if (closed || waiting.size() >= BATCH * BATCHES) {
      return;
    }
    waiting.put(new InSegment(coordinate.node(), coordinate.segment()), coordinate);
    if (flush == null) {
      flush = timers.after(PERIOD, this::flush);
    }
  }

  private void flush() {
    List<NodeCoordinate> due;
    synchronized (this) {
      due = new ArrayList<>(waiting.values());
      waiting.clear();
      flush = null;
    }
    for (int start = 0; start < due.size(); start += BATCH) {
      write(due.subList(start, Math.min(start + BATCH, due.size())));
    }
  }

  private void write(List<NodeCoordinate> batch) {
    var _ =
        writes
            .propose(new CoordinateCommand.Update(batch))
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.atWarn()
                    .addKeyValue("error", LogErrors.translate(failure).getMessage())
                    .log("failed to write coordinates, nodes will send them again");
              }
            });
  }

  /// Drops all coordinates that were not written yet.
  @Override
  public synchronized void close() {
    closed = true;
    waiting.clear();
    if (flush != null) {
      flush.cancel();
      flush = null;
    }
  }
}
