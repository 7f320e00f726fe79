package org.consulkv.http.security.audit;

import java.util.List;
import java.util.function.Supplier;
import org.consulkv.ports.AuditTrail;

/// Keeps what the gateway reports about one request, until its audit event is written.
///
/// Threading: thread-safe.
abstract class RecordedTrail implements AuditTrail {
  volatile List<String> resources = List.of();
  volatile boolean denied;

  @Override
  public void concerns(Supplier<List<String>> names) {
    List<String> found = names.get();
    if (!found.isEmpty()) {
      resources = List.copyOf(found);
    }
  }

  @Override
  public void denied() {
    denied = true;
  }

  @Override
  public void retried() {
    denied = false;
  }
}
