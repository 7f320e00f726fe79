package org.consulkv.telemetry.server;

import java.util.Arrays;
import java.util.function.IntFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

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
          case 1, 2, 3, 4, 5, 6, 7, 11, 12, 16 -> metrics.sample(SampleMetric.KVS_APPLY);
          case 8 -> metrics.sample(SampleMetric.LEADER_REAP_TOMBSTONES);
          case 20, 21 -> metrics.sample(SampleMetric.SESSION_APPLY);
          case 30 -> metrics.sample(SampleMetric.CATALOG_REGISTER);
          case 31 -> metrics.sample(SampleMetric.CATALOG_DEREGISTER);
          case 40 -> metrics.sample(SampleMetric.TXN_APPLY);
          case 70, 71 -> metrics.sample(SampleMetric.PREPARED_QUERY_APPLY);
          default -> NONE;
        });
  }

  /// Measures the time to apply a command to the state.
  static CommandSamples ofState(Metrics metrics) {
    return new CommandSamples(kind ->
        switch (kind) {
          case 1 -> metrics.sample(SampleMetric.FSM_KVS, "set");
          case 2 -> metrics.sample(SampleMetric.FSM_KVS, "cas");
          case 3 -> metrics.sample(SampleMetric.FSM_KVS, "delete");
          case 4 -> metrics.sample(SampleMetric.FSM_KVS, "delete-cas");
          case 5 -> metrics.sample(SampleMetric.FSM_KVS, "delete-tree");
          case 6 -> metrics.sample(SampleMetric.FSM_KVS, "lock");
          case 7 -> metrics.sample(SampleMetric.FSM_KVS, "unlock");
          case 8 -> metrics.sample(SampleMetric.FSM_TOMBSTONE, "reap");
          case 20 -> metrics.sample(SampleMetric.FSM_SESSION, "create");
          case 21 -> metrics.sample(SampleMetric.FSM_SESSION, "destroy");
          case 30 -> metrics.sample(SampleMetric.FSM_REGISTER);
          case 31 -> metrics.sample(SampleMetric.FSM_DEREGISTER);
          case 35 -> metrics.sample(SampleMetric.FSM_COORDINATE_BATCH_UPDATE);
          case 40 -> metrics.sample(SampleMetric.FSM_TXN);
          case 70 -> metrics.sample(SampleMetric.FSM_PREPARED_QUERY, "update");
          case 71 -> metrics.sample(SampleMetric.FSM_PREPARED_QUERY, "delete");
          case 80 -> metrics.sample(SampleMetric.FSM_AUTOPILOT);
          default -> NONE;
        });
  }
}
