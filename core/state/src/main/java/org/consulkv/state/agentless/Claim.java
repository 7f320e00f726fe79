package org.consulkv.state.agentless;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// The hosts that have registered the ID of an agentless instance.
///
/// Two hosts can have one ID by mistake. The second is refused while the first passes, but it still
/// sends heartbeats, and deregisters the ID when it stops. So does a host that was replaced. Most
/// clients do not name their process, so such requests are recognized by their source address and
/// their token.
///
/// Only known rivals are refused, because an operator or a rotated token must still be able to
/// change the instance. A request that may be from a holder is accepted: hosts can share a token,
/// and a load balancer without the PROXY protocol gives them all its own addresses.
///
/// @param holders the latest hosts that have registered the instance at its current address
/// @param rivals the latest hosts that were refused or replaced; none of them is a holder
public record Claim(String serviceId, List<Host> holders, List<Host> rivals, long index) {
  /// The most holders, and the most rivals.
  private static final int MAX_HOSTS = 8;

  private static final Index<Claim, String> ID =
      Index.unique("id", Claim::serviceId, Index::nameKey);

  public static final Table<Claim> TABLE = Table.of(40, AgentlessCodec.CLAIM, Claim::index, ID);

  /// The sender of a request.
  ///
  /// @param source the IP address from which it came; empty if that is unknown
  /// @param accessor that of its token; empty without ACLs
  /// @param direct whether it has registered its source address as that of the instance
  public record Host(String source, String accessor, boolean direct) {
    public static final Host UNKNOWN = new Host("", "", false);

    private boolean isSame(Host other) {
      return source.equals(other.source) && accessor.equals(other.accessor);
    }
  }

  /// The evidence that a request is from a rival.
  public enum Rivalry {
    NONE,
    /// Only the source address differs, which may be a further one of a load balancer that does not
    /// name its callers.
    LIKELY,
    CERTAIN
  }

  public Claim {
    holders = List.copyOf(holders);
    rivals = List.copyOf(rivals);
  }

  /// Returns the passing instance at another address that a registration must not replace. A
  /// process that names itself takes over on purpose. Maintenance mode is no failure.
  public static Optional<Service> obstacle(StateView view, Service next, Registrant registrant) {
    var id = AgentlessNode.scoped(next.id());
    return view.first(CatalogTables.SERVICE_ID, id, WatchSet.NONE)
        .filter(old -> registrant.id() == 0 && !FoldedName.same(old.address(), next.address()))
        .filter(_ ->
            view.all(CatalogTables.CHECK_NODE_SERVICE, id, WatchSet.NONE).toList().stream()
                .filter(check -> !Check.isMaintenance(check.id()))
                .noneMatch(check -> check.status().equals(Check.CRITICAL)));
  }

  /// Returns the claim of an instance, which has no hosts if none is stored.
  public static Claim of(StateView view, String serviceId) {
    return view.first(ID, serviceId, WatchSet.NONE)
        .orElseGet(() -> new Claim(serviceId, List.of(), List.of(), 0));
  }

  /// Compares the sender of a request with the holders and the rivals.
  public Rivalry rivalryOf(Host sender) {
    if (rivals.isEmpty() || sender.source.isEmpty()) {
      return Rivalry.NONE;
    }

    boolean hasHoldersSource = holders.stream().anyMatch(it -> it.source.equals(sender.source));
    boolean hasOtherToken =
        !holders.isEmpty() && holders.stream().noneMatch(it -> it.accessor.equals(sender.accessor));
    boolean isHolderDirect = holders.isEmpty() || holders.stream().anyMatch(Host::direct);
    Rivalry found = Rivalry.NONE;
    for (Host rival : rivals) {
      boolean sameSource = rival.source.equals(sender.source);
      boolean sameToken = rival.accessor.equals(sender.accessor);
      boolean bySource =
          sameSource && !hasHoldersSource && (rival.direct || (sameToken && !holders.isEmpty()));
      boolean byToken =
          sameToken && hasOtherToken && (sameSource || !(hasHoldersSource || rival.direct));
      if (byToken || (bySource && isHolderDirect)) {
        return Rivalry.CERTAIN;
      }
      if (bySource) {
        found = Rivalry.LIKELY;
      }
    }
    return found;
  }

  /// Whether a request comes from another machine than those that have registered the instance.
  ///
  /// @param isProxied whether a load balancer has named its source. Unless the instance was
  ///   registered from its own address, that and a holder's token are needed to decide
  public boolean isFromElsewhere(Host sender, boolean isProxied) {
    return !sender.source.isEmpty()
        && holders.stream().noneMatch(it -> it.source.equals(sender.source))
        && holders.stream()
            .anyMatch(it -> it.direct || (isProxied && it.accessor.equals(sender.accessor)));
  }

  /// Records a registration that was accepted.
  ///
  /// @param moves whether it gives the instance another address
  public void accept(Transaction txn, Host host, boolean moves) {
    List<Host> others = moves ? concat(rivals, holders) : rivals;
    store(txn, with(moves ? List.of() : holders, host), without(others, host));
  }

  /// Records a registration that was refused.
  public void refuse(Transaction txn, Host host) {
    if (holders.stream().noneMatch(host::isSame)) {
      store(txn, holders, with(rivals, host));
    }
  }

  /// Forgets the hosts of an instance that is removed.
  public static void remove(Transaction txn, String serviceId) {
    txn.first(ID, serviceId).ifPresent(row -> txn.remove(TABLE, row));
  }

  private void store(Transaction txn, List<Host> newHolders, List<Host> newRivals) {
    if (!newHolders.equals(holders) || !newRivals.equals(rivals)) {
      txn.put(TABLE, new Claim(serviceId, newHolders, newRivals, txn.index()));
    }
  }

  private static List<Host> with(List<Host> hosts, Host host) {
    return host.source.isEmpty() || hosts.contains(host)
        ? hosts
        : concat(without(hosts, host), List.of(host));
  }

  private static List<Host> without(List<Host> hosts, Host host) {
    return hosts.stream().filter(it -> !it.isSame(host)).toList();
  }

  private static List<Host> concat(List<Host> older, List<Host> newer) {
    return Stream.concat(older.stream(), newer.stream())
        .skip(Math.max(0, older.size() + newer.size() - MAX_HOSTS))
        .toList();
  }
}
