package org.consulkv.simulator.workload.rollout;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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

  ModelProgram(SimulatedProcess supervisor, ModelDisk disk, Consumer<Settings> loads) {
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
    within(
        Duration.ofSeconds(1),
        () -> {
          listens = true;
          setHealthy(settings.effect() != Effect.FAILS_CHECK);
        });
    if (settings.effect() == Effect.EXITS || settings.effect() == Effect.INVALID) {
      within(Duration.ofSeconds(4), () -> exit(1));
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
