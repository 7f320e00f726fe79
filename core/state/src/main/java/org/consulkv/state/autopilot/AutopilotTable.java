package org.consulkv.state.autopilot;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.WatchSet;

/// The table with autopilot's configuration, which has at most one row.
public final class AutopilotTable {
  private static final String SINGLETON = "config";

  static final Index<AutopilotConfig, String> ID = Index.unique("id", _ -> SINGLETON, Bytes::utf8);

  public static final Table<AutopilotConfig> TABLE =
      Table.of(11, AutopilotCodec.AUTOPILOT_CONFIG, AutopilotConfig::modifyIndex, ID);

  private AutopilotTable() {}

  /// The configuration; empty if none was written yet.
  public static Optional<AutopilotConfig> config(StateView view) {
    return view.first(ID, SINGLETON, WatchSet.NONE);
  }
}
