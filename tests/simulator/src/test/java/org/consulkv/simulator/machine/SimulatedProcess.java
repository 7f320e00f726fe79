package org.consulkv.simulator.machine;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.consulkv.ports.BlockingThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;

/// One run of a program, with its clock, timers and threads. All its work is events of the
/// [Scheduler]: they wait while it is paused, and are dropped when it has ended.
///
/// A task for another thread starts after a short random delay. That stands for the scheduler of
/// the operating system, and lets the seed choose the order of concurrent tasks.
///
/// Threading: confined to the simulation's thread.
public final class SimulatedProcess implements Clock, Timers, Executor {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final long HAND_OVER_NANOS = Duration.ofMillis(1).toNanos() / 10;

  /// So many hand-overs take a hundred times as long, as on a busy machine.
  private static final double SLOW_HAND_OVERS = 0.01;

  final SequencedSet<Socket> sockets = new LinkedHashSet<>();
  private final Host host;
  private final String name;
  private final SimulationRandom random;
  private final long originNanos;
  private final List<Runnable> exitActions = new ArrayList<>();

  /// The events that became due during a pause.
  private final Queue<Runnable> backlog = new ArrayDeque<>();

  private int pauses;
  private long pausedNanos;
  private long resumedNanos;
  private boolean isAlive = true;

  SimulatedProcess(Host host, String name) {
    this.host = host;
    this.name = name;
    random = host.world.random().fork();
    originNanos = random.below(Long.MAX_VALUE / 2) - Long.MAX_VALUE / 4;
  }

  public String name() {
    return name;
  }

  public Host host() {
    return host;
  }

  public World world() {
    return host.world;
  }

  public SimulationRandom random() {
    return random;
  }

  @Override
  public Instant now() {
    return START.plusNanos(world().nowNanos()).plus(host.clockError());
  }

  @Override
  public long nanos() {
    return originNanos + world().nowNanos();
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    var timer = new Timer(task);
    timer.event = world().scheduler().after(TimeUnit.NANOSECONDS.convert(delay), () -> run(timer));
    return timer;
  }

  /// Can also be cancelled while it is in the backlog.
  private static final class Timer implements Scheduled, Runnable {
    private final Runnable task;
    private Scheduled event = () -> {};
    private boolean isCancelled;

    Timer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!isCancelled) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      isCancelled = true;
      event.cancel();
    }
  }

  /// Runs a task that does not block, as if on another thread.
  @Override
  public void execute(Runnable task) {
    world().scheduler().after(handOverNanos(), () -> run(task));
  }

  long handOverNanos() {
    return random.below(random.chance(SLOW_HAND_OVERS) ? 100 * HAND_OVER_NANOS : HAND_OVER_NANOS);
  }

  /// Runs a task that may block, in a coroutine of the [Scheduler].
  public void spawn(Runnable task) {
    Thread _ = start(task);
  }

  @Override
  public BlockingThreads threads() {
    return this::spawn;
  }

  /// As [#spawn], for a coroutine that may be interrupted.
  public Thread start(Runnable task) {
    return world().scheduler().startCoroutine(this, task);
  }

  /// Blocks the calling coroutine.
  public void sleep(Duration time) {
    completeOnTimeout(new CompletableFuture<Boolean>(), true, time).join();
  }

  /// Returns an executor that starts tasks in order, and runs at most so many at a time. They may
  /// block.
  public Executor pool(int threads) {
    return new Pool(threads);
  }

  private final class Pool implements Executor {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private int idle;

    Pool(int threads) {
      idle = threads;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      if (idle > 0) {
        idle--;
        spawn(this::work);
      }
    }

    private void work() {
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
      idle++;
    }
  }

  /// Receives the packets and connections for a port, until this process ends.
  ///
  /// @param service handles them; see [Socket#service]
  public void listen(int port, Object service) {
    host.listen(port, new Host.Listener(this, service));
  }

  /// Runs an event that is due. Every event of this process passes here.
  void run(Runnable task) {
    if (isAlive && (pauses > 0 || !backlog.isEmpty())) {
      backlog.add(task);
    } else if (isAlive) {
      world().currentProcess = name;
      task.run();
    }
  }

  /// Stops all threads for a time, as SIGSTOP or a garbage collection does. The kernel still
  /// accepts connections and data. Pauses may overlap.
  public void pause(Duration time) {
    if (pauses++ == 0) {
      pausedNanos = world().nowNanos();
    }
    world().scheduler().after(time.toNanos(), this::resume);
  }

  private void resume() {
    pauses--;
    resumedNanos = world().nowNanos();
    while (pauses == 0 && !backlog.isEmpty()) {
      world().currentProcess = name;
      backlog.remove().run();
    }
  }

  public boolean isPaused() {
    return pauses > 0;
  }

  /// Whether it has been paused without interruption since this time of the [World].
  public boolean isPausedSince(long nanos) {
    return isPaused() && pausedNanos <= nanos;
  }

  /// Whether it has had no pause since this time of the [World].
  public boolean hasRunSince(long nanos) {
    return !isPaused() && resumedNanos <= nanos;
  }

  public boolean isAlive() {
    return isAlive;
  }

  /// Registers an action for the end of this process.
  public void onExit(Runnable action) {
    exitActions.add(action);
  }

  /// Ends the process at once, as SIGKILL does. The kernel closes its sockets.
  public void kill() {
    if (isAlive) {
      isAlive = false;
      backlog.clear();
      host.ended(this);
      List.copyOf(sockets).forEach(host.isOn() ? Socket::close : Socket::vanish);
      exitActions.forEach(Runnable::run);
    }
  }
}
