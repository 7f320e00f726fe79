package org.consulkv.simulator.workload.rollout;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.process.Output;
import org.consulkv.simulator.machine.SimulatedProcess;

/// What a command has printed. It also goes to the trace.
///
/// Threading: confined to the simulation's thread.
final class Transcript implements Output {
  private final SimulatedProcess process;
  private final List<String> lines = new ArrayList<>();

  Transcript(SimulatedProcess process) {
    this.process = process;
  }

  boolean says(String words) {
    return lines.stream().anyMatch(it -> it.contains(words));
  }

  @Override
  public void print(String line) {
    lines.add(line);
    process.world().trace().add(process.name(), "SAYS " + line.replace('\n', ' '));
  }

  @Override
  public void log(String line) {
    print(line);
  }

  @Override
  public void error(String line) {
    print(line);
  }
}
