package org.consulkv.faults.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.faults.node.Host;
import org.consulkv.faults.node.Shell;

/// A host of a [Network]: a network namespace with one TUN device.
///
/// Threading: thread-safe. A dedicated thread keeps the namespace alive.
public final class Machine implements AutoCloseable {
  private static final String DEVICE = "net0";

  private final String name;
  private final String deviceName;
  private final ExecutorService inside;
  private final int device;
  private final List<String> prefix;
  private final AtomicReference<String> address = new AtomicReference<>();

  private Machine(String name, String deviceName, boolean isolated) {
    this.name = name;
    this.deviceName = deviceName;
    this.inside =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("in " + name).factory());
    if (isolated) {
      int thread =
          inside(() -> {
            Linux.unshareNetwork();
            return Linux.threadId();
          });
      long process = ProcessHandle.current().pid();
      prefix = List.of("nsenter", "--net=/proc/" + process + "/task/" + thread + "/ns/net");
      Shell.run(command("ip", "link", "set", "lo", "up"));
    } else {
      prefix = List.of();
    }
    this.device = inside(() -> Linux.device(deviceName));
    Shell.run(command("ip", "link", "set", deviceName, "up"));
  }

  /// Creates a host with a network namespace of its own.
  static Machine isolated(String name, String address) {
    Machine machine = new Machine(name, DEVICE, true);
    machine.setAddress(address);
    return machine;
  }

  /// Adds the namespace of this process to the network.
  static Machine testHost(String deviceName, String address) {
    Machine machine = new Machine("here", deviceName, false);
    machine.setAddress(address);
    return machine;
  }

  public String name() {
    return name;
  }

  /// Its current address.
  public String address() {
    return address.get();
  }

  /// The host settings for a node that runs here.
  public Host host() {
    return new Host(address(), prefix);
  }

  int device() {
    return device;
  }

  /// Replaces its address; existing connections are lost.
  void setAddress(String other) {
    Shell.run(command("ip", "address", "flush", "dev", deviceName));
    Shell.run(command("ip", "address", "add", other + "/24", "dev", deviceName));
    address.set(other);
  }

  /// Runs a task in the namespace: its sockets belong to this host.
  <T> T inside(Callable<T> call) {
    try {
      return inside.submit(call).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("in " + name, e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  private List<String> command(String... command) {
    var all = new ArrayList<>(prefix);
    all.addAll(List.of(command));
    return all;
  }

  /// Removes the namespace and its device.
  @Override
  public void close() throws IOException {
    inside.shutdownNow();
    Linux.close(device);
  }

  @Override
  public String toString() {
    return name + " (" + address() + ")";
  }
}
