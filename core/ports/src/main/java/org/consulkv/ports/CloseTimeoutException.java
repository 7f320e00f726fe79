package org.consulkv.ports;

import java.time.Duration;

/// A [ReplicatedLog] or an agent could not be closed. Its threads may still use its files, so only
/// another process can open them again.
public final class CloseTimeoutException extends IllegalStateException {
  CloseTimeoutException(String subject, Duration timeout) {
    super(
        subject
            + " did not close within "
            + timeout.toSeconds()
            + " s; the process must be restarted");
  }
}
