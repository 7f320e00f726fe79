package org.consulkv.faults.network;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A virtual network: a switch and its hosts. The process that creates it is one of the hosts and
/// always reaches all others.
///
/// Relays of ports would see connections instead of packets, and containers need features that the
/// kernels of build machines lack.
///
/// Threading: thread-safe. One thread per host reads its packets and delivers them, or schedules
/// them for later delivery.
public final class Network implements AutoCloseable {
  private static final int PACKET_BYTES = 1 << 16;
  private static final int DESTINATION_OFFSET = 16;
  private static final int HEADER_BYTES = 20;
  private static final int POLL_MILLIS = 100;
  private static final int TEST_HOST = 254;
  private static final int ADDRESSES_PER_ROUND = 16;

  /// Networks that this process created: tests in parallel need different addresses and devices.
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final String subnet;
  private final List<Machine> machines = new ArrayList<>();
  private final List<Thread> readers = new ArrayList<>();
  private final ConcurrentMap<Integer, Machine> byLastByte = new ConcurrentHashMap<>();
  private final ConcurrentMap<Pair, Link> links = new ConcurrentHashMap<>();
  private final Set<Port> blockedPorts = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService delayed =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final AtomicLong dropped = new AtomicLong();
  private final Machine testHost;
  private volatile boolean closed;
  private int addressRound;

  private record Pair(Machine from, Machine to) {}

  private record Port(Machine from, Machine to, int number) {}

  private Network(int hosts) {
    long pid = ProcessHandle.current().pid();
    int count = COUNT.getAndIncrement() % 100;
    long number = pid + 1_000L * count;
    this.subnet = "10." + (96 + number / 250 % 128) + "." + number % 250 + ".";
    this.testHost = Machine.testHost("cut" + pid + "-" + count, subnet + TEST_HOST);
    byLastByte.put(TEST_HOST, testHost);
    for (int i = 1; i <= hosts; i++) {
      Machine machine = Machine.isolated("n" + i, subnet + i);
      machines.add(machine);
      byLastByte.put(i, machine);
    }
    startReader(testHost);
    machines.forEach(this::startReader);
  }

  /// Creates a network.
  ///
  /// @param hosts at most 15
  public static Network of(int hosts) {
    if (!"root".equals(System.getProperty("user.name"))
        || !Files.isWritable(Path.of("/dev/net/tun"))) {
      throw new IllegalStateException("a network needs root and /dev/net/tun");
    }
    return new Network(hosts);
  }

  public List<Machine> machines() {
    return List.copyOf(machines);
  }

  /// The address at which all hosts reach this process.
  public String testHostAddress() {
    return subnet + TEST_HOST;
  }

  /// Sets the quality of the link in one direction.
  public void link(Machine from, Machine to, Link link) {
    links.put(new Pair(from, to), link);
  }

  /// Cuts the link in both directions.
  public void cut(Machine one, Machine other) {
    link(one, other, Link.CUT);
    link(other, one, Link.CUT);
  }

  /// Drops the packets between two hosts that have this source or destination port, as a firewall
  /// does.
  public void blockPort(Machine one, Machine other, int port) {
    blockedPorts.add(new Port(one, other, port));
    blockedPorts.add(new Port(other, one, port));
  }

  /// Whether two hosts can exchange packets on this port.
  public boolean connects(Machine one, Machine other, int port) {
    return !blockedPorts.contains(new Port(one, other, port))
        && !Link.CUT.equals(links.get(new Pair(one, other)))
        && !Link.CUT.equals(links.get(new Pair(other, one)));
  }

  /// Cuts all links between two groups of hosts.
  public void split(List<Machine> one, List<Machine> others) {
    one.forEach(left -> others.forEach(right -> cut(left, right)));
  }

  /// Sets the quality of all links between hosts, except those of this process.
  public void everywhere(Link link) {
    machines.forEach(from -> machines.forEach(to -> link(from, to, link)));
  }

  /// The number of packets that faulty links have lost.
  public long droppedPackets() {
    return dropped.get();
  }

  /// Restores all links.
  public void heal() {
    links.clear();
    blockedPorts.clear();
  }

  /// Changes the address of every host to one that was not used before.
  public void changeAddresses() {
    addressRound++;
    for (int i = 1; i <= machines.size(); i++) {
      Machine machine = machines.get(i - 1);
      byLastByte.values().remove(machine);
      int last = addressRound * ADDRESSES_PER_ROUND + i;
      machine.setAddress(subnet + last);
      byLastByte.put(last, machine);
    }
  }

  @Override
  public void close() {
    closed = true;
    for (Thread reader : readers) {
      try {
        reader.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    delayed.shutdownNow();
    try {
      for (Machine machine : byLastByte.values()) {
        machine.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void startReader(Machine machine) {
    readers.add(
        Thread.ofPlatform().daemon().name("from " + machine).start(() -> readPackets(machine)));
  }

  private void readPackets(Machine from) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment packet = arena.allocate(PACKET_BYTES);
      while (!closed) {
        if (Linux.readable(from.device(), POLL_MILLIS)) {
          for (int length = 1; length > 0; ) {
            length = Linux.read(from.device(), packet);
            forward(from, packet, length);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void forward(Machine from, MemorySegment packet, int length) throws IOException {
    if (length < HEADER_BYTES || packet.get(JAVA_BYTE, 0) >> 4 != 4) {
      return; // nothing, or not IPv4
    }
    int last = Byte.toUnsignedInt(packet.get(JAVA_BYTE, DESTINATION_OFFSET + 3));
    Machine to = byLastByte.get(last);
    if (to == null) {
      return; // unused address
    }
    Link link = links.getOrDefault(new Pair(from, to), Link.CLEAR);
    if (isBlocked(from, to, packet, length)
        || (link.loss() > 0 && ThreadLocalRandom.current().nextDouble() < link.loss())) {
      dropped.incrementAndGet();
      return;
    }
    long delayNanos =
        link.delay().toNanos()
            + (long) (link.jitter().toNanos() * ThreadLocalRandom.current().nextDouble());
    if (delayNanos == 0) {
      Linux.write(to.device(), packet, length);
    } else {
      byte[] copy = packet.asSlice(0, length).toArray(JAVA_BYTE);
      var _ = delayed.schedule(() -> deliver(to, copy), delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  /// The headers of TCP and UDP start with the source port and the destination port.
  private boolean isBlocked(Machine from, Machine to, MemorySegment packet, int length) {
    return length >= HEADER_BYTES + 4
        && (blockedPorts.contains(new Port(from, to, port(packet, HEADER_BYTES)))
            || blockedPorts.contains(new Port(from, to, port(packet, HEADER_BYTES + 2))));
  }

  private static int port(MemorySegment packet, int offset) {
    return Byte.toUnsignedInt(packet.get(JAVA_BYTE, offset)) << 8
        | Byte.toUnsignedInt(packet.get(JAVA_BYTE, offset + 1));
  }

  private void deliver(Machine to, byte[] packet) {
    try (Arena arena = Arena.ofConfined()) {
      if (!closed) {
        Linux.write(to.device(), arena.allocateFrom(JAVA_BYTE, packet), packet.length);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
