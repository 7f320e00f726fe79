package org.consulkv.runtime.server;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns if a server runs on an update of Java whose collector can corrupt compressed data (ADR
/// 0460).
final class JavaUpdate {
  private static final Logger LOG = LoggerFactory.getLogger(JavaUpdate.class);

  private JavaUpdate() {}

  static void warnIfOutdated() {
    if (isOutdated(Runtime.version())) {
      LOG.atWarn()
          .addKeyValue("java", Runtime.version())
          .addKeyValue("defect", "JDK-8377811")
          .log("this Java can corrupt snapshots and responses: update to 25.0.3 or later");
    }
  }

  static boolean isOutdated(Runtime.Version java) {
    return java.feature() == 25 && java.update() < 3;
  }
}
