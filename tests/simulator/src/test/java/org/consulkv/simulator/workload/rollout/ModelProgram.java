package org.consulkv.simulator.workload.rollout;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consulkv.process.Signal;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.workload.rollout.Settings.Effect;
import org.consulkv.supervisor.SupervisedProgram;
import org.jspecify.annotations.Nullable;

/// A program that reads its files at its start and at a signal, and does what their [Effect] says.
/// It dies with its supervisor.
///
/// Threading: confined to the simulation's thread.
final class ModelProgram implements SupervisedProgram {
  /// Is open while the program is healthy.
  static final int HEALTH_PORT = 8081;

  private static final Duration SOON = Duration.ofMillis(20);

  private final SimulatedProcess supervisor;
  private final ModelDisk disk;
  private final Consumer<Settings> loads;
  private CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private @Nullable SimulatedProcess healthPort;
  private boolean listens;
  private int status;

  /// Rises with each load and end, and so voids the timers of the former files.
  private int epoch;

  /// The files with which it has started to listen; null while it does not.
  private @Nullable Settings served;

  private final Predicate<Settings> lacksDependency;
  private final BooleanSupplier isBroken;

  /// @param lacksDependency whether its check fails with these files, through no fault of theirs
  /// @param isBroken whether it exits with any files
  ModelProgram(
      SimulatedProcess supervisor,
      ModelDisk disk,
      Consumer<Settings> loads,
      Predicate<Settings> lacksDependency,
      BooleanSupplier isBroken) {
    this.lacksDependency = lacksDependency;
    this.isBroken = isBroken;
    this.supervisor = supervisor;
    this.disk = disk;
    this.loads = loads;
    supervisor.onExit(() -> setHealthy(false));
  }

  @Override
  public void start() {
    ended = new CompletableFuture<>();
    load();
  }

  @Override
  public void send(Signal signal) {
    if (!ended.isDone()) {
      load();
    }
  }

  private void load() {
    Settings settings = disk.read();
    epoch++;
    loads.accept(settings);
    if (isBroken.getAsBoolean()) {
      within(Duration.ofMillis(200), () -> exit(1));
      return;
    }
    within(
        Duration.ofSeconds(1),
        () -> {
          listens = true;
          served = settings;
          updateHealth();
        });
    if (settings.effect() == Effect.EXITS || settings.effect() == Effect.INVALID) {
      within(Duration.ofSeconds(4), () -> exit(1));
    }
  }

  /// Call it when the dependency has failed or returned.
  void updateHealth() {
    if (supervisor.isAlive()) {
      setHealthy(
          served != null && served.effect() != Effect.FAILS_CHECK && !lacksDependency.test(served));
    }
  }

  private void within(Duration limit, Runnable action) {
    int own = epoch;
    var _ =
        supervisor.after(
            supervisor.random().between(SOON, limit),
            () -> {
              if (own == epoch) {
                action.run();
              }
            });
  }

  private void setHealthy(boolean isHealthy) {
    if (isHealthy && healthPort == null) {
      healthPort = supervisor.host().start(supervisor.name() + "-port");
      healthPort.listen(HEALTH_PORT, this);
    } else if (!isHealthy && healthPort != null) {
      healthPort.kill();
      healthPort = null;
    }
  }

  private void exit(int exitStatus) {
    if (!ended.isDone()) {
      epoch++;
      status = exitStatus;
      listens = false;
      served = null;
      setHealthy(false);
      ended.complete(true);
    }
  }

  @Override
  public void stop(Duration killAfter) {
    exit(0);
  }

  @Override
  public CompletableFuture<?> ended() {
    return ended;
  }

  @Override
  public int exitStatus() {
    return status;
  }

  @Override
  public boolean listens() {
    return listens;
  }

  @Override
  public boolean isStopRequested() {
    return false;
  }
}
