package org.consulkv.simulator.machine;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.ports.Invariant;

/// A machine with an address, a wall clock and processes.
///
/// Threading: confined to the simulation's thread.
public final class Host {
  final World world;
  private final String name;
  private final InetAddress address;
  private final List<SimulatedProcess> processes = new ArrayList<>();
  private final Map<Integer, Listener> ports = new HashMap<>();
  private Duration clockError = Duration.ZERO;
  private boolean isOn = true;

  /// @param service the object that handles the protocol of the port
  record Listener(SimulatedProcess process, Object service) {}

  Host(World world, String name, InetAddress address) {
    this.world = world;
    this.name = name;
    this.address = address;
  }

  public String name() {
    return name;
  }

  public InetAddress address() {
    return address;
  }

  /// Starts a process without any task, and turns the machine on if it is off.
  public SimulatedProcess start(String processName) {
    isOn = true;
    var process = new SimulatedProcess(this, processName);
    processes.add(process);
    return process;
  }

  /// Ends all processes. Their peers notice nothing, and the machine ignores all packets.
  public void cutPower() {
    isOn = false;
    List.copyOf(processes).forEach(SimulatedProcess::kill);
  }

  public boolean isOn() {
    return isOn;
  }

  /// Sets how far the wall clock is ahead of the true time.
  public void setClockError(Duration error) {
    clockError = error;
  }

  Duration clockError() {
    return clockError;
  }

  void listen(int port, Listener listener) {
    Invariant.check(ports.put(port, listener) == null, "port %d of %s is in use", port, name);
  }

  Optional<Listener> listener(int port) {
    return Optional.ofNullable(ports.get(port));
  }

  void ended(SimulatedProcess process) {
    processes.remove(process);
    ports.values().removeIf(listener -> listener.process().equals(process));
  }
}
