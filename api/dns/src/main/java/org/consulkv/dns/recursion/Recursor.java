package org.consulkv.dns.recursion;

import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.rpc.SocketTransport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Rcode;

/// Asks the configured recursors one after the other, until one answers.
///
/// Threading: confined to one event loop.
public final class Recursor {
  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");
  private static final int RCODE_MASK = 0xf;

  private final EventLoop loop;
  private final SocketTransport transport;
  private final RandomGenerator random;
  private final RecursorAddresses addresses = new RecursorAddresses();
  private final Account pending = Account.ofSlots(DnsLimits.RECURSIONS);
  private boolean failing;

  public Recursor(EventLoop loop, SocketTransport transport, RandomGenerator random) {
    this.loop = loop;
    this.transport = transport;
    this.random = random;
  }

  /// Forwards a query for a name outside the agent's domains.
  ///
  /// @param question the message that the client sent
  /// @param tcp whether to use TCP
  /// @param done receives the response with the client's id, on this loop; empty if no server
  ///   answered, or too many queries are pending
  public void ask(
      CallerId caller,
      DnsConfig config,
      byte[] question,
      boolean tcp,
      Consumer<Optional<byte[]>> done) {
    if (!pending.tryReserve(caller, 1)) {
      done.accept(Optional.empty());
      return;
    }

    List<String> servers = new ArrayList<>(config.recursors());
    if (config.randomRecursor()) {
      Collections.shuffle(servers, java.util.Random.from(random));
    }
    next(
        new PendingQuery(caller, Bytes.owning(question), tcp, config.recursorTimeout(), done),
        new ArrayDeque<>(servers));
  }

  /// A query that is being forwarded.
  private record PendingQuery(
      CallerId caller,
      Bytes message,
      boolean tcp,
      Duration timeout,
      Consumer<Optional<byte[]>> done) {}

  private void next(PendingQuery query, Deque<String> servers) {
    String server = servers.poll();
    if (server == null) {
      if (!failing) {
        failing = true;
        LOG.warn("recurse failed: no recursor answered; check the setting recursors");
      }
      end(query, Optional.empty());
      return;
    }
    AsyncErrors.report(
        addresses
            .find(server)
            .completeOnTimeout(Optional.empty(), query.timeout().toMillis(), TimeUnit.MILLISECONDS)
            .thenAcceptAsync(
                address -> {
                  if (address.isPresent()) {
                    exchange(query, server, address.get(), servers);
                  } else {
                    addresses.failed(server);
                    next(query, servers);
                  }
                },
                loop));
  }

  private void exchange(
      PendingQuery query, String server, InetSocketAddress address, Deque<String> servers) {
    byte[] message = query.message().toArray();
    int id = random.nextInt(1 << 16);
    message[0] = (byte) (id >> 8);
    message[1] = (byte) id;
    new RecursorExchange(loop, transport, address, message, query.tcp(), query.timeout())
        .start(answer -> {
          if (answer.isEmpty() || !isFinal(answer.get()[3] & RCODE_MASK)) {
            addresses.failed(server);
            next(query, servers);
            return;
          }
          failing = false;
          byte[] relayed = answer.get();
          relayed[0] = (byte) query.message().at(0);
          relayed[1] = (byte) query.message().at(1);
          end(query, Optional.of(relayed));
        });
  }

  private void end(PendingQuery query, Optional<byte[]> answer) {
    pending.release(query.caller(), 1);
    query.done().accept(answer);
  }

  /// Whether the answer is conclusive, so that asking another server is useless.
  private static boolean isFinal(int rcode) {
    return rcode == Rcode.NOERROR || rcode == Rcode.NXDOMAIN;
  }
}
