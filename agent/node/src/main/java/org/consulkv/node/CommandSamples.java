package org.consulkv.node;

import java.util.Arrays;
import java.util.function.IntFunction;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.metrics.Metrics.Sample;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.CommandCodec;

/// Timing metrics of commands under Consul's names, by kind of command.
///
/// Threading: immutable.
final class CommandSamples {
  private static final Sample NONE = nanos -> {};

  private final Sample[] byKind = new Sample[Byte.MAX_VALUE + 1];

  private CommandSamples(IntFunction<Sample> sampleOfKind) {
    Arrays.setAll(byKind, sampleOfKind);
  }

  Sample of(Bytes command) {
    int kind = CommandCodec.kind(command);
    return kind < 0 ? NONE : byKind[kind];
  }

  /// Measures the time from the proposal to the outcome.
  static CommandSamples ofWrites(Metrics metrics) {
    return new CommandSamples(kind ->
        switch (kind) {
          case 1, 2, 3, 4, 5, 6, 7, 11, 12, 16 -> metrics.sample("kvs.apply");
          case 8 -> metrics.sample("leader.reapTombstones");
          case 20, 21 -> metrics.sample("session.apply");
          case 30 -> metrics.sample("catalog.register");
          case 31 -> metrics.sample("catalog.deregister");
          case 40 -> metrics.sample("txn.apply");
          case 70, 71 -> metrics.sample("prepared-query.apply");
          default -> NONE;
        });
  }

  /// Measures the time to apply a command to the state.
  static CommandSamples ofState(Metrics metrics) {
    return new CommandSamples(kind ->
        switch (kind) {
          case 1 -> metrics.sample("fsm.kvs", "op", "set");
          case 2 -> metrics.sample("fsm.kvs", "op", "cas");
          case 3 -> metrics.sample("fsm.kvs", "op", "delete");
          case 4 -> metrics.sample("fsm.kvs", "op", "delete-cas");
          case 5 -> metrics.sample("fsm.kvs", "op", "delete-tree");
          case 6 -> metrics.sample("fsm.kvs", "op", "lock");
          case 7 -> metrics.sample("fsm.kvs", "op", "unlock");
          case 8 -> metrics.sample("fsm.tombstone", "op", "reap");
          case 20 -> metrics.sample("fsm.session", "op", "create");
          case 21 -> metrics.sample("fsm.session", "op", "destroy");
          case 30 -> metrics.sample("fsm.register");
          case 31 -> metrics.sample("fsm.deregister");
          case 35 -> metrics.sample("fsm.coordinate.batch-update");
          case 40 -> metrics.sample("fsm.txn");
          case 70 -> metrics.sample("fsm.prepared-query", "op", "update");
          case 71 -> metrics.sample("fsm.prepared-query", "op", "delete");
          case 80 -> metrics.sample("fsm.autopilot");
          default -> NONE;
        });
  }
}
