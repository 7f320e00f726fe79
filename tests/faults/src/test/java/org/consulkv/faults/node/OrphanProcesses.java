package org.consulkv.faults.node;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Kills processes that tests left behind when the test process ends.
final class OrphanProcesses {
  private static final Set<Process> started = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> started.forEach(Process::destroyForcibly), "orphans"));
  }

  private OrphanProcesses() {}

  static void killAtExit(Process process) {
    started.removeIf(earlier -> !earlier.isAlive());
    started.add(process);
  }
}
