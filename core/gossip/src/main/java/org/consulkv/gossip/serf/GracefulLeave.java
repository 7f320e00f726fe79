package org.consulkv.gossip.serf;

import java.time.Duration;
import org.consulkv.gossip.serf.SerfMessage.LeaveIntent;

/// Leaves the pool in three stages: broadcast the intent to leave, then broadcast that this member
/// has left, then wait until others have propagated that. Each of the broadcasts has a time limit.
///
/// Threading: confined to the gossip loop.
final class GracefulLeave {
  private final SerfContext context;
  private final Steps steps;
  private Stage stage = Stage.NONE;

  private enum Stage {
    NONE,
    BROADCASTING_INTENT,
    BROADCASTING_LEFT,
    PROPAGATING
  }

  /// The operations of a [Serf] that leaving needs.
  interface Steps {
    boolean hasOthers();

    LeaveIntent createIntent();

    void applyIntent(LeaveIntent intent);

    /// Announces that this member has left; [#leftBroadcast] is called when that was broadcast.
    void broadcastLeft();

    void finish();
  }

  GracefulLeave(SerfContext context, Steps steps) {
    this.context = context;
    this.steps = steps;
  }

  boolean isLeaving() {
    return stage != Stage.NONE;
  }

  void start() {
    if (isLeaving()) {
      return;
    }
    stage = Stage.BROADCASTING_INTENT;
    LeaveIntent intent = steps.createIntent();
    steps.applyIntent(intent);
    if (steps.hasOthers()) {
      SerfContext.broadcast(context.intents, intent, this::intentBroadcast);
      after(context.config.broadcastTimeout(), this::intentBroadcast);
    } else {
      intentBroadcast();
    }
  }

  private void intentBroadcast() {
    if (stage == Stage.BROADCASTING_INTENT) {
      stage = Stage.BROADCASTING_LEFT;
      Duration timeout = steps.hasOthers() ? context.config.broadcastTimeout() : Duration.ZERO;
      // In a step of its own, because this one may be taking messages from the queue.
      after(Duration.ZERO, steps::broadcastLeft);
      after(timeout, this::leftBroadcast);
    }
  }

  /// The announcement that this member has left was transmitted often enough, or timed out.
  void leftBroadcast() {
    if (stage == Stage.BROADCASTING_LEFT) {
      stage = Stage.PROPAGATING;
      Duration delay = steps.hasOthers() ? context.config.leavePropagateDelay() : Duration.ZERO;
      after(delay, steps::finish);
    }
  }

  private void after(Duration delay, Runnable action) {
    context.timers.schedule(context.nowNanos() + delay.toNanos(), action);
  }
}
