package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;

/// Sends the answers of a wildcard UDP socket from the address to which the query was sent. Clients
/// drop answers from any other address, and the system would choose one by its routes.
///
/// Java cannot set the source of a datagram, so each address that is asked gets sockets of its own,
/// which also receive its further queries. The transport reports the destination of a query only
/// for IPv4 with epoll. Otherwise it is one of the machine's addresses that have no socket yet.
///
/// Threading: guarded by its own lock.
final class SourceSockets {
  /// All of 127.0.0.0/8 can be asked. Beyond this number, the oldest address loses its sockets.
  static final int MAX_ADDRESSES = 256;

  /// Further addresses get one socket instead of one for each event loop.
  private static final int SPREAD_ADDRESSES = 8;

  /// Limits the copies of an answer whose source is not known.
  private static final int MAX_CANDIDATES = 8;

  private static final long SCAN_PAUSE_NANOS = 1_000_000_000;

  private final Function<InetAddress, ChannelFuture> bind;
  private final int socketsPerAddress;
  private final Supplier<List<InetAddress>> machineAddresses;
  private final Clock clock;
  private final SequencedMap<InetAddress, List<ChannelFuture>> sockets = new LinkedHashMap<>();
  private long nextScanNanos;

  /// @param bind opens a socket on the port of the wildcard socket
  /// @param machineAddresses lists the addresses that the transport does not report as destinations
  SourceSockets(
      Function<InetAddress, ChannelFuture> bind,
      int socketsPerAddress,
      Supplier<List<InetAddress>> machineAddresses,
      Clock clock) {
    this.bind = bind;
    this.socketsPerAddress = socketsPerAddress;
    this.machineAddresses = machineAddresses;
    this.clock = clock;
    nextScanNanos = clock.nanos();
  }

  /// Opens sockets for the present addresses of the machine, and waits for them.
  void start() {
    machineAddresses.get().stream()
        .limit(MAX_ADDRESSES)
        .map(this::socket)
        .forEach(ChannelFuture::awaitUninterruptibly);
  }

  /// Sends and releases an answer.
  ///
  /// @param wildcard the socket that received the query
  /// @param asked the destination of the query; the wildcard address if it is not known
  void send(Channel wildcard, InetAddress asked, ByteBuf answer, InetSocketAddress to) {
    List<ChannelFuture> sources =
        asked.isAnyLocalAddress() ? socketsOfNewAddresses(to.getAddress()) : List.of(socket(asked));
    for (ChannelFuture source : sources) {
      DatagramPacket packet = new DatagramPacket(answer.retainedDuplicate(), to);
      source.addListener(_ -> write(source.isSuccess() ? source.channel() : wildcard, packet));
    }
    if (sources.isEmpty()) {
      write(wildcard, new DatagramPacket(answer, to));
    } else {
      answer.release();
    }
  }

  private static void write(Channel channel, DatagramPacket packet) {
    var _ = channel.writeAndFlush(packet, channel.voidPromise());
  }

  private synchronized List<ChannelFuture> socketsOfNewAddresses(InetAddress client) {
    if (clock.nanos() - nextScanNanos < 0) {
      return List.of();
    }
    List<ChannelFuture> opened =
        machineAddresses.get().stream()
            .filter(address -> address.getClass() == client.getClass() && !isOpen(address))
            .limit(MAX_CANDIDATES)
            .map(this::socket)
            .toList();
    if (opened.isEmpty() || opened.size() == MAX_CANDIDATES) {
      nextScanNanos = clock.nanos() + SCAN_PAUSE_NANOS;
    }
    return opened;
  }

  /// A socket may fail only at first, such as while IPv6 detects duplicate addresses.
  private boolean isOpen(InetAddress address) {
    List<ChannelFuture> known = sockets.get(address);
    return known != null && known.getFirst().cause() == null;
  }

  private synchronized ChannelFuture socket(InetAddress address) {
    List<ChannelFuture> known = sockets.get(address);
    if (known != null) {
      if (known.getFirst().cause() == null) {
        return known.getFirst();
      }
      close(known);
    } else if (sockets.size() == MAX_ADDRESSES) {
      close(sockets.pollFirstEntry().getValue());
    }
    List<ChannelFuture> opened = new ArrayList<>();
    for (int i = sockets.size() < SPREAD_ADDRESSES ? socketsPerAddress : 1; i > 0; i--) {
      opened.add(bind.apply(address));
    }
    sockets.put(address, opened);
    return opened.getFirst();
  }

  private static void close(List<ChannelFuture> bindings) {
    for (ChannelFuture binding : bindings) {
      if (binding.cause() == null) {
        var _ = binding.channel().close();
      }
    }
  }
}
