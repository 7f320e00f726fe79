package org.consulkv.server.engine.settings;

import java.util.Optional;
import org.consulkv.state.activity.ActivityRetention;
import org.consulkv.state.history.HistoryRetention;

/// Limits for the resources that clients can use on a server.
///
/// @param parked maximum number of waiting blocking queries; more are refused
/// @param held maximum number of requests that wait for a leader; more are refused
/// @param lockDelays maximum number of lock delays; beyond it, neighbouring keys share one
/// @param txnOperations maximum number of operations in a transaction
/// @param history how much history of keys is kept while this server leads; empty to keep the
///   stored settings
/// @param activity how much of the activity log is kept while this server leads
public record ServerLimits(
    int parked,
    int held,
    int lockDelays,
    int txnOperations,
    Optional<HistoryRetention> history,
    ActivityRetention activity) {
  public static final ServerLimits DEFAULT =
      new ServerLimits(
          1_000_000, 10_000, 100_000, 128, Optional.empty(), ActivityRetention.DEFAULT);

  public ServerLimits withKv(int maxTxnOperations, Optional<HistoryRetention> retention) {
    return new ServerLimits(parked, held, lockDelays, maxTxnOperations, retention, activity);
  }

  public ServerLimits withActivity(ActivityRetention retention) {
    return new ServerLimits(parked, held, lockDelays, txnOperations, history, retention);
  }
}
