package org.consulkv.server.keyvalue.kv;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the removal of the tombstones that [TombstoneReaper] finds due.
public record TombstoneRemoval(
    CommandProposer writes, Supplier<Snapshot> state, BooleanSupplier leads) {
  private static final Logger LOG = LoggerFactory.getLogger(TombstoneRemoval.class);

  /// Does nothing on a follower.
  public void reap(long upToIndex) {
    OptionalLong oldest = KvQueries.oldestTombstone(state.get());
    if (!leads.getAsBoolean() || oldest.isEmpty() || oldest.getAsLong() > upToIndex) {
      return;
    }
    AsyncErrors.whenDone(
        writes.automatic().propose(new KvCommand.ReapTombstones(upToIndex)),
        (_, failure) -> {
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("error", LogErrors.translate(failure).getMessage())
                .log("failed to reap tombstones, will retry");
          } else {
            reap(upToIndex); // a command removes a limited number
          }
        });
  }
}
