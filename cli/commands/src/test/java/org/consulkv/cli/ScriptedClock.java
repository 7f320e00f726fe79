package org.consulkv.cli;

import java.time.Duration;
import org.consulkv.protocol.http.SystemClock;

/// Hands its pauses to a test. Jitter leaves a planned pause as it is.
public final class ScriptedClock extends SystemClock {
  private final Pause script;

  /// What happens in place of a pause.
  public interface Pause {
    void take(Duration time) throws InterruptedException;
  }

  public ScriptedClock(Pause script) {
    this.script = script;
  }

  @Override
  public void pause(Duration time) throws InterruptedException {
    script.take(time);
  }

  @Override
  public double random() {
    return 0.5;
  }
}
