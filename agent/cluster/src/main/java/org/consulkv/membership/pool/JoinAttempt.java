package org.consulkv.membership.pool;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.consulkv.base.text.ErrorList;
import org.consulkv.environment.AgentException;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.wire.KeyMismatchException;
import org.consulkv.net.Ascii;
import org.consulkv.ports.AsyncErrors;
import org.jspecify.annotations.Nullable;

/// One attempt to join a list of agents.
///
/// Threading: confined to the thread that joins, which blocks.
final class JoinAttempt {
  private final GossipPool pool;
  private final KnownMembers known;
  private final List<String> failures = new ArrayList<>();
  private @Nullable KeyMismatchException keyMismatch;
  private int joined;

  /// The treatment of an address that belongs to a running member of this agent's pool.
  enum KnownMembers {
    /// Exchanges all members with it, as with any other address.
    JOIN,

    /// Only announces this agent to it, and counts it as joined.
    SKIP
  }

  private JoinAttempt(GossipPool pool, KnownMembers known) {
    this.pool = pool;
    this.known = known;
  }

  /// Joins all agents that can be reached.
  ///
  /// @param resolved receives the address of each agent before any is contacted
  /// @return their number, without this agent itself
  /// @throws AgentException if there are none, with the reason for each address. Its cause is a
  ///   [KeyMismatchException] if that is one of them.
  static int join(
      GossipPool pool, List<String> addresses, KnownMembers known, Consumer<Address> resolved) {
    JoinAttempt attempt = new JoinAttempt(pool, known);
    Set<Address> all = attempt.resolve(addresses);
    boolean self = all.remove(pool.address());
    all.forEach(resolved);
    all.forEach(attempt::join);
    if (attempt.joined == 0 && !self) {
      throw attempt.failure();
    }
    return attempt.joined;
  }

  /// Joins one agent.
  ///
  /// @throws AgentException if it cannot be joined
  static void join(GossipPool pool, Address address) {
    JoinAttempt attempt = new JoinAttempt(pool, KnownMembers.JOIN);
    attempt.join(address);
    if (attempt.joined == 0) {
      throw attempt.failure();
    }
  }

  private Set<Address> resolve(List<String> addresses) {
    Set<Address> all = new LinkedHashSet<>();
    for (String text : addresses) {
      try {
        all.addAll(JoinAddress.parse(text, pool.address().port()).resolve());
      } catch (UnknownHostException _) {
        failures.add("Failed to resolve " + text + ": lookup " + text + ": no such host");
      } catch (IllegalArgumentException e) {
        failures.add("Failed to resolve " + text + ": " + e.getMessage());
      }
    }
    return all;
  }

  private void join(Address address) {
    try {
      boolean skipped = known == KnownMembers.SKIP && pool.introduceTo(address).join();
      joined += skipped ? 1 : pool.join(List.of(address), true).join();
    } catch (CompletionException e) {
      // The pool's error names the address again, and has the reason as its cause.
      Throwable failure = AsyncErrors.cause(e);
      Throwable reason = Objects.requireNonNullElse(failure.getCause(), failure);
      AsyncErrors.find(reason, KeyMismatchException.class).ifPresent(it -> keyMismatch = it);
      failures.add("Failed to join " + address + ": " + describe(address, reason));
    }
  }

  private static String describe(Address address, Throwable reason) {
    String message = String.valueOf(reason.getMessage());
    // A failure to connect ends with the text of the system or of Netty.
    String text = reason instanceof ConnectException ? Ascii.lower(message) : "";
    if (text.contains("refused:") || text.contains("connection refused")) {
      return "dial tcp " + address + ": connect: connection refused";
    } else if (reason instanceof SocketTimeoutException || text.contains("timed out")) {
      return "dial tcp " + address + ": i/o timeout";
    } else if (text.contains("no route")) {
      return "dial tcp " + address + ": connect: no route to host";
    }
    return message.strip();
  }

  private AgentException failure() {
    String message = ErrorList.text(failures.size(), failures);
    return keyMismatch == null
        ? new AgentException(message)
        : new AgentException(message, keyMismatch);
  }
}
