package org.consulkv.consensus.peer;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;

/// Asks the other servers for their [PeerHealth], and answers them. The calls bypass Ratis, whose
/// threads wait for the disk. Only answers count, since they come from a server's known address.
///
/// Threading: thread-safe.
public final class PeerReports {
  public static final String METHOD = "raft.health";

  /// Also the timeout of a call.
  private static final Duration MAX_AGE = Duration.ofSeconds(2);

  /// The interval of polls between two servers that both have nothing to report.
  public static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

  /// For a server of another cluster.
  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(5);

  private static final Duration FORGET_AFTER = Duration.ofSeconds(30);

  private final RpcMethods methods;
  private final PeerCalls peers;
  private final RaftPeerFilter filter;
  private final Predicate<String> hasAddress;
  private final Map<String, Contact> contacts = new ConcurrentHashMap<>();
  private volatile String self = "";
  private volatile boolean quiet;
  private volatile Runnable alert = () -> {};

  /// Threading: thread-safe.
  private static final class Contact {
    volatile long watchedNanos = System.nanoTime();
    volatile long dueNanos = System.nanoTime();
    volatile long expiresNanos;
    volatile boolean asking;

    /// Whether its last call said that it has nothing to report.
    volatile boolean quiet;

    volatile @Nullable PeerHealth report;
  }

  /// @param hasAddress whether the server with this id can be called
  public PeerReports(
      RpcMethods methods, PeerCalls peers, RaftPeerFilter filter, Predicate<String> hasAddress) {
    this.methods = methods;
    this.peers = peers;
    this.filter = filter;
    this.hasAddress = hasAddress;
  }

  /// Starts to answer other servers.
  ///
  /// @param onAlert called when another server is no longer quiet; must not block
  public void serve(String id, Supplier<PeerHealth> own, Runnable onAlert) {
    alert = onAlert;
    self = id;
    methods.on(
        METHOD,
        request ->
            AsyncErrors.attempt(() -> CompletableFuture.completedFuture(answer(request, own))));
  }

  private Bytes answer(Bytes request, Supplier<PeerHealth> own) {
    return PeerMessages.decode(
        request,
        in -> {
          boolean meant = in.readUTF().equals(self);
          Bytes cluster = Bytes.utf8(in.readUTF());
          if (!meant || !(cluster.equals(filter.identity()) || filter.accepts(cluster))) {
            throw new RpcException(
                RpcException.Reason.REFUSED,
                "this server has another id or belongs to another cluster");
          }
          called(in.readUTF(), in.readBoolean());
          return PeerMessages.encode(own.get()::writeTo);
        });
  }

  private void called(String id, boolean isQuiet) {
    watch(id); // a damaged server may not know the members, or be none any more
    Contact contact = contacts.get(id);
    if (contact != null) {
      boolean alerts = contact.quiet && !isQuiet;
      contact.quiet = isQuiet;
      if (alerts) {
        contact.dueNanos = System.nanoTime();
        alert.run();
      }
    }
  }

  /// Includes a server in the next polls.
  public void watch(String id) {
    if (contacts.containsKey(id) || (!id.equals(self) && hasAddress.test(id))) {
      contacts.computeIfAbsent(id, _ -> new Contact()).watchedNanos = System.nanoTime();
    }
  }

  public boolean isAlone() {
    return contacts.isEmpty();
  }

  /// Asks the servers whose last call started at least `period` ago and has ended.
  ///
  /// @param isQuiet whether this server has nothing to report or to decide. It then asks those that
  ///   say the same only every [#QUIET_PERIOD]
  public void poll(Duration period, boolean isQuiet) {
    long now = System.nanoTime();
    boolean hasWoken = quiet && !isQuiet;
    quiet = isQuiet;
    contacts.values().removeIf(contact -> now - contact.watchedNanos > FORGET_AFTER.toNanos());
    contacts.forEach((id, contact) -> {
      if (!contact.asking && (hasWoken || now - contact.dueNanos >= 0)) {
        contact.asking = true;
        AsyncErrors.whenDone(
            ask(id),
            (report, failure) -> {
              Duration extra =
                  isQuiet && contact.quiet && failure == null
                      ? QUIET_PERIOD.minus(period)
                      : Duration.ZERO;
              contact.report = failure == null ? report : null;
              contact.expiresNanos = now + MAX_AGE.plus(extra).toNanos();
              boolean refused =
                  failure != null
                      && AsyncErrors.cause(failure) instanceof RpcException error
                      && error.reason() == RpcException.Reason.REFUSED;
              contact.dueNanos =
                  now + (refused ? PAUSE_AFTER_REFUSAL : period.plus(extra)).toNanos();
              contact.asking = false;
            });
      }
    });
  }

  public CompletableFuture<PeerHealth> ask(String id) {
    Bytes request =
        PeerMessages.encode(out -> {
          out.writeUTF(id);
          out.writeUTF(filter.identity().toUtf8());
          out.writeUTF(self);
          out.writeBoolean(quiet);
        });
    return peers
        .call(id, METHOD, request, MAX_AGE)
        .thenApply(answer -> PeerMessages.decode(answer, PeerHealth::readFrom));
  }

  /// The recent report of a server; null if it has none.
  public @Nullable PeerHealth of(String id) {
    Contact contact = contacts.get(id);
    return contact == null || System.nanoTime() - contact.expiresNanos > 0 ? null : contact.report;
  }

  /// The recent reports, by node id.
  public Map<String, PeerHealth> all() {
    Map<String, PeerHealth> recent = new TreeMap<>();
    for (String id : contacts.keySet()) {
      PeerHealth report = of(id);
      if (report != null) {
        recent.put(id, report);
      }
    }
    return recent;
  }

  /// The other server that claims to lead in the latest term.
  public Optional<Map.Entry<String, PeerHealth>> leader() {
    return all().entrySet().stream()
        .filter(peer -> peer.getValue().leads())
        .max(Comparator.comparingLong(peer -> peer.getValue().term()));
  }
}
