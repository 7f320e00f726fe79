package org.consulkv.consensus.ratisdefects;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.LifeCycle;

/// The base state machine and snapshot storage of Ratis, with hooks at the points where Ratis calls
/// them.
///
/// Threading: thread-safe. The hooks run on threads of Ratis.
final class HookedStateMachine extends BaseStateMachine {
  final CompletableFuture<Boolean> leaderReady = new CompletableFuture<>();
  final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /// The writer of the log waits for this result with every sync, so it can delay or fail one.
  volatile Supplier<CompletableFuture<Void>> onFlush =
      () -> CompletableFuture.completedFuture(null);

  /// Runs after a snapshot was received, and before it replaces the previous one.
  volatile Runnable onPause = () -> {};

  /// Runs on the apply thread when the server closes.
  volatile Runnable onClose = () -> {};

  private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage files)
      throws IOException {
    super.initialize(server, group, files);
    storage.init(files);
    reinitialize();
  }

  @Override
  public void reinitialize() {
    SnapshotInfo snapshot = storage.loadLatestSnapshot();
    if (snapshot != null) {
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
    onPause.run();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }

  @Override
  public CompletableFuture<Void> flush(long index) {
    return onFlush.get();
  }

  @Override
  public void notifyLeaderReady() {
    leaderReady.complete(true);
  }

  @Override
  public void close() {
    onClose.run();
    closed.complete(true);
  }
}
