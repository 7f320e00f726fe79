package org.consulkv.checks.probe.command;

import java.time.Duration;
import org.consulkv.base.text.GoDuration;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;

/// A prober that runs a command, on this machine or in a container.
interface CommandProber extends Prober {
  @Override
  default Duration defaultTimeout() {
    return Duration.ofSeconds(30);
  }

  @Override
  default CheckResult timedOut(Duration timeout) {
    return CheckResult.critical("Timed out (" + GoDuration.format(timeout) + ") running check");
  }
}
