package org.consulkv.base.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// Removes the zombies that this process inherits as PID 1 of a container.
///
/// Java reports status 0 for a program whose status another thread has collected. So the reaper
/// first only looks at a zombie, and leaves it alone if this process has started it.
///
/// Threading: thread-safe. Starts hold the read lock until their programs are recorded, and the
/// reaper decides under the write lock.
public final class OrphanReaper {
  private static final int P_ALL = 0;
  private static final int WNOHANG = 1;
  private static final int WEXITED = 4;
  private static final int WNOWAIT = 0x1000000;
  private static final int SIGINFO_BYTES = 128;
  private static final int SI_PID_OFFSET = 16;
  private static final Duration WITHOUT_CHILDREN = Duration.ofMillis(500);
  private static final Duration FOR_OWN_PROGRAM = Duration.ofMillis(10);

  private static final ReadWriteLock LOCK = new ReentrantReadWriteLock();
  private static final Set<Process> OWN = ConcurrentHashMap.newKeySet();
  private static volatile boolean running;

  interface Start {
    List<Process> run() throws IOException;
  }

  private OrphanReaper() {}

  /// Starts to reap if this process is PID 1. Call it before any program is started.
  public static void startIfInit() {
    if (ProcessHandle.current().pid() == 1) {
      running = true;
      Thread.ofPlatform().name("orphan reaper").daemon().start(OrphanReaper::run);
    }
  }

  /// Starts programs whose statuses their [Process] objects collect.
  static List<Process> exempt(Start start) throws IOException {
    if (!running) {
      return start.run();
    }
    LOCK.readLock().lock();
    try {
      OWN.removeIf(process -> !process.isAlive());
      List<Process> started = start.run();
      OWN.addAll(started);
      return started;
    } finally {
      LOCK.readLock().unlock();
    }
  }

  private static void run() {
    MemorySegment info = Arena.global().allocate(SIGINFO_BYTES, Long.BYTES);
    while (true) {
      if (CLibrary.call("waitid", P_ALL, 0, info, WEXITED | WNOWAIT) != 0) {
        LockSupport.parkNanos(WITHOUT_CHILDREN.toNanos());
      } else if (!reapIfOrphan(info.get(JAVA_INT, SI_PID_OFFSET))) {
        LockSupport.parkNanos(FOR_OWN_PROGRAM.toNanos());
      }
    }
  }

  private static boolean reapIfOrphan(int pid) {
    LOCK.writeLock().lock();
    try {
      return OWN.stream().noneMatch(process -> process.pid() == pid && process.isAlive())
          && CLibrary.call("waitpid", pid, 0, WNOHANG) == pid;
    } finally {
      LOCK.writeLock().unlock();
    }
  }
}
