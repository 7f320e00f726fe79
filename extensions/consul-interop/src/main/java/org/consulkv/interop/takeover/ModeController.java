package org.consulkv.interop.takeover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.MirroredFile;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.MemberTags;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.rpc.RpcTls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shows this server to the agents of Consul or hides it, and raises an alarm if a server of Consul
/// runs beside it (ADR 0602).
///
/// The mode is not part of the replicated state, which the switch replaces. Each server stores the
/// latest [ModeChoice] in its data directory and announces it in a tag. It adopts later ones from
/// the descriptions that other servers give of themselves, which gossip cannot forge.
///
/// Until the first decision, a server that is configured to serve settles on one mode and stores
/// it: `serving` when an agent of Consul calls it, or `standby` if it finds a server of Consul
/// first. From then on, gossip can only raise the alarm.
///
/// Threading: its own lock orders the changes, and is held while the file is written. Readers take
/// no lock. Updates run on virtual threads, one at a time.
public final class ModeController implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");
  private static final String FILE = "consul-clients-mode";

  /// A file of its own, because the other holds only decisions of an operator.
  private static final String SETTLED_FILE = "consul-clients-settled";

  private static final ModeChoice CONFIGURED_TO_SERVE = new ModeChoice(0, Mode.SERVING);

  /// The request that ends the standby.
  static final String SERVE_REQUEST = "PUT /v1/operator/consul-clients?mode=serving";

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Anybody who can gossip can claim to be a server.
  private static final int MAX_PROBES = 64;

  /// About as long as gossip needs to notice a stop.
  private static final Duration WATCH_AFTER_STOP = Duration.ofSeconds(10);

  private static final int MAX_CALLERS = 65_536;

  private final ClusterMembership cluster;
  private final ServerDirectory servers;
  private final SourceAddress source;
  private final Optional<Path> file;
  private final Timers timers;
  private final List<Runnable> onHidden = new CopyOnWriteArrayList<>();
  private final AtomicBoolean updateIsDue = new AtomicBoolean();
  private final AtomicBoolean probing = new AtomicBoolean();
  private final AtomicReference<@Nullable Mode> settled = new AtomicReference<>();

  /// The server ports of those that [#announceStopped] has recently declared failed. A probe finds
  /// a restart sooner than gossip does.
  private final Map<String, InetSocketAddress> stopped = new ConcurrentHashMap<>();

  private volatile Callers callers = new Callers();
  private volatile ModeChoice decision;
  private volatile boolean visible;
  private volatile List<String> conflicts = List.of();
  private Consumer<Boolean> onHandover = _ -> {};
  private String announced = "";
  private boolean settledIsStored;
  private boolean opened;
  private boolean closed;
  private Scheduled next = () -> {};

  /// @param servers the verified servers of this datacenter
  /// @param standby the setting, which counts until an operator chooses a mode
  /// @throws AgentException if the stored mode cannot be read
  ModeController(
      ClusterMembership cluster,
      ServerDirectory servers,
      SourceAddress source,
      Optional<Path> dataDirectory,
      boolean standby,
      Timers timers) {
    this.cluster = cluster;
    this.servers = servers;
    this.source = source;
    this.timers = timers;
    file = dataDirectory.map(directory -> directory.resolve(FILE));
    Optional<Mode> former = file.flatMap(it -> read(it.resolveSibling(SETTLED_FILE), Mode::parse));
    former.ifPresent(settled::set);
    settledIsStored = former.isPresent();
    decision =
        file.flatMap(it -> read(it, ModeChoice::parse))
            .orElse(new ModeChoice(0, standby ? Mode.STANDBY : former.orElse(Mode.SERVING)));
    if (!standby && decision.equals(new ModeChoice(0, Mode.STANDBY))) {
      LOG.warn(
          "this server stays in standby, because it has found a Consul server before; run \"consul"
              + " migrate switch\", or set the mode serving");
    }
  }

  private static <T> Optional<T> read(Path file, Function<String, Optional<T>> parser) {
    try {
      return MirroredFile.of(file)
          .read(text ->
              parser.apply(text.strip()).orElseThrow(() -> new IOException("malformed content")));
    } catch (IOException e) {
      throw new AgentException("failed to read " + file + ": " + e.getMessage(), e);
    }
  }

  /// Starts to follow the mode. Call it when the server port understands Consul's protocol.
  public synchronized void open() {
    opened = true;
    if (decision.mode() == Mode.STANDBY) {
      LOG.atInfo()
          .addKeyValue("request", SERVE_REQUEST)
          .log(
              "this server is in standby, so Consul's client agents do not use it; run \"consul"
                  + " migrate switch\" or, in a new datacenter, send this request");
    }
    servers.onChange(this::updateSoon);
    cluster.onMember(event -> {
      if (MemberTags.isServer(event.member().tags())) {
        updateSoon();
      }
    });
    update();
  }

  public Mode mode() {
    return decision.mode();
  }

  /// Whether Consul's agents may use this server.
  public boolean isVisible() {
    return visible;
  }

  /// Registers an action that runs whenever [#isVisible] has become false.
  public void onHidden(Runnable action) {
    onHidden.add(action);
  }

  /// Sets the listener that learns, repeatedly, whether the state may be on its way between the two
  /// kinds of servers, so that Consul's agents cannot reach it.
  synchronized void onHandover(Consumer<Boolean> listener) {
    onHandover = listener;
  }

  /// The names of Consul's servers that run although this one is visible.
  public List<String> conflicts() {
    return conflicts;
  }

  /// Records a call of a client agent in Consul's protocol. Does not block.
  ///
  /// @param address the caller's `host:port`
  /// @return whether its answer must be reported to [#answered], because the agent has none yet
  @CanIgnoreReturnValue
  public boolean called(String address) {
    // Beside a server of Consul, an agent may call in the moment before this one hides.
    if (settled.get() == null
        && visible
        && decision.equals(CONFIGURED_TO_SERVE)
        && cluster.consulServers().isEmpty()
        && settled.compareAndSet(null, Mode.SERVING)) {
      updateSoon();
    }
    return !callers.hosts.contains(host(address));
  }

  /// Records that a client agent has arrived. Does not block.
  public void answered(String address) {
    callers.add(host(address));
  }

  private static String host(String address) {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  List<String> callers() {
    return List.copyOf(callers.hosts);
  }

  /// Chooses the mode for all servers. Blocks until this one has stored it.
  synchronized void choose(Mode mode) throws IOException {
    adoptLatest();
    adopt(new ModeChoice(decision.number() + 1, mode));
    update();
  }

  /// Declares those servers failed that refused the probe, so that Consul's agents stop trying
  /// them. Otherwise each of them would fail a request of each agent, until gossip notices the
  /// stop.
  void announceStopped(List<ConsulServer> probed) {
    Map<String, InetSocketAddress> alive = cluster.consulServers();
    for (ConsulServer server : probed) {
      InetSocketAddress address = alive.get(server.node());
      if (address != null && !server.running()) {
        stopped.put(server.node(), address);
        Scheduled _ = timers.after(WATCH_AFTER_STOP, () -> stopped.remove(server.node()));
        cluster.announceFailed(server.node());
      }
    }
  }

  /// Contacts Consul's servers at the same time. Those that were declared failed are in the result
  /// only if they accept connections again. The future does not fail.
  CompletableFuture<List<ConsulServer>> probe(Optional<RpcTls> tls) {
    Map<String, InetSocketAddress> alive = cluster.consulServers();
    SortedMap<String, InetSocketAddress> all = new TreeMap<>(stopped);
    all.putAll(alive);
    List<CompletableFuture<ConsulServer>> probes =
        all.entrySet().stream()
            .limit(MAX_PROBES)
            .map(server -> probe(server.getKey(), server.getValue(), tls))
            .toList();
    return AsyncErrors.all(probes)
        .thenApply(probed ->
            probed.stream()
                .filter(server -> server.reachable() || alive.containsKey(server.node()))
                .toList());
  }

  private CompletableFuture<ConsulServer> probe(
      String node, InetSocketAddress address, Optional<RpcTls> tls) {
    return CompletableFuture.supplyAsync(
        () -> ConsulServer.probe(node, source, address, tls), Thread::startVirtualThread);
  }

  private void updateSoon() {
    if (!updateIsDue.getAndSet(true)) {
      Thread.startVirtualThread(this::update);
    }
  }

  private synchronized void update() {
    updateIsDue.set(false);
    if (closed || !opened) {
      return;
    }
    boolean stored = true;
    try {
      adoptLatest();
      storeSettled();
    } catch (IOException e) {
      stored = false;
      LOG.atError()
          .addKeyValue("error", e.getMessage())
          .log("failed to store the mode for Consul's agents, will retry");
    }
    boolean besideConsul = !cluster.consulServers().isEmpty();
    boolean serving = decision.mode() == Mode.SERVING;
    boolean contested = serving && besideConsul;
    onHandover.accept(decision.mode() == Mode.PAUSED || (besideConsul && !serving));
    boolean hasCurrentData = decision.number() > 0 || settled.get() == Mode.SERVING;
    show(serving && (hasCurrentData || !besideConsul));
    next.cancel();
    if (contested || !stored) {
      // A server that restarts before gossip has noticed its stop causes no event.
      next = timers.after(INTERVAL, this::updateSoon);
    }
    if (!contested) {
      conflicts = List.of();
    } else if (!probing.getAndSet(true)) {
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> probe(Optional.empty())),
          (found, failure) -> {
            if (failure == null) {
              probed(found);
            } else {
              probing.set(false);
              timers.taskFailed("consul_server_probe", AsyncErrors.cause(failure));
            }
          });
    }
  }

  private void storeSettled() throws IOException {
    Mode mode = settled.get();
    if (mode != null && !settledIsStored && file.isPresent()) {
      MirroredFile.of(file.get().resolveSibling(SETTLED_FILE)).write(mode.text() + "\n");
      settledIsStored = true;
    }
  }

  private void adoptLatest() throws IOException {
    Optional<ModeChoice> latest =
        servers.servers().stream()
            .flatMap(server -> ModeChoice.parse(MemberTags.takeover(server.tags())).stream())
            .max(Comparator.naturalOrder());
    if (latest.isPresent() && latest.get().compareTo(decision) > 0) {
      adopt(latest.get());
    }
  }

  private void adopt(ModeChoice later) throws IOException {
    if (file.isPresent()) {
      MirroredFile.of(file.get()).write(later.text() + "\n");
    }
    decision = later;
    LOG.atInfo()
        .addKeyValue("mode", later.mode().text())
        .log("changed the mode for Consul's agents");
  }

  private void show(boolean wanted) {
    boolean hides = visible && !wanted;
    if (!hides && visible == wanted && announced.equals(decision.text())) {
      return;
    }
    boolean switches = wanted && !visible && decision.number() > 0;
    visible = wanted;
    announced = decision.text();
    cluster.announceTakeover(announced, wanted);
    if (switches) {
      cluster.announceSelf(); // the agents have no server until they learn of this one
    }
    if (hides) {
      onHidden.forEach(Runnable::run);
      callers = new Callers();
    }
  }

  private synchronized void probed(List<ConsulServer> found) {
    probing.set(false);
    if (decision.equals(CONFIGURED_TO_SERVE)
        && found.stream().anyMatch(ConsulServer::reachable)
        && settled.compareAndSet(null, Mode.STANDBY)) {
      // An outage of Consul's servers must not show these, which lack the data.
      decision = new ModeChoice(0, Mode.STANDBY);
      LOG.error(
          "a Consul server runs in the pool, so this server changes to standby; run \"consul"
              + " migrate switch\", or stop that server and set the mode serving");
      update();
    }
    List<ConsulServer> running =
        found.stream().filter(server -> server.running() && visible).toList();
    for (ConsulServer server : running) {
      if (!conflicts.contains(server.node())) {
        LOG.atError()
            .addKeyValue("server", server.node())
            .addKeyValue("address", server.address())
            .log(
                "a Consul server runs in the pool, and its agents may read stale data; stop it and"
                    + " change the gossip key");
      }
    }
    conflicts = running.stream().map(ConsulServer::node).toList();
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }

  /// A bounded set of IP addresses.
  ///
  /// Threading: thread-safe; only new addresses take the lock.
  private static final class Callers {
    private final Set<String> hosts = ConcurrentHashMap.newKeySet();
    private int count;

    void add(String host) {
      if (!hosts.contains(host)) {
        synchronized (this) {
          if (count < MAX_CALLERS && hosts.add(host)) {
            count++;
          }
        }
      }
    }
  }
}
