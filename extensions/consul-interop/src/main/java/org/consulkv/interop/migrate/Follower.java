package org.consulkv.interop.migrate;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.file.FileInput;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Token;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.snapshot.ImportReport;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// Copies snapshots from the old cluster to the new one.
///
/// It copies whole snapshots, because Consul has no stream of changes, and replaying them through
/// the API would change ids and indexes. It never writes to the old cluster.
///
/// Threading: confined to one thread.
final class Follower {
  /// The answer for a missing key has the index of the whole key-value store.
  private static final String KEYS = KvCalls.path("consul-migrate/no-such-key");

  /// Queries that together report the indexes of the copied tables.
  private static final List<String> PROBES =
      List.of(
          KEYS,
          "/v1/catalog/nodes",
          "/v1/catalog/services",
          "/v1/health/state/warning",
          "/v1/query",
          "/v1/config/proxy-defaults",
          "/v1/connect/intentions",
          "/v1/acl/tokens",
          "/v1/acl/policies",
          "/v1/acl/roles",
          "/v1/acl/auth-methods",
          "/v1/acl/binding-rules");

  /// Only consul-kv sends it, for what Consul's format cannot express.
  private static final String OMITTED = "X-Consul-Snapshot-Omitted";

  /// Omissions that describe the old cluster itself, and are no data of its users.
  private static final List<String> RUNTIME_STATE =
      List.of("entries of the activity log", "roots of auto_encrypt", "fencing numbers");

  private final Client source;
  private final Token sourceToken;
  private final Terminal terminal;
  private final Set<String> reported = new HashSet<>();
  private Client target;
  private List<String> copiedIndexes = List.of();
  private String snapshotIndex = "";

  /// Whether the next copy may discard changes of the new cluster; true only for the first.
  private boolean overwriting;

  private boolean forced;

  /// The new cluster has all changes that the old one had at this time.
  private long currentAsOfNanos = System.nanoTime();

  Follower(Client source, Token sourceToken, Client target, Terminal terminal) {
    this.source = source;
    this.sourceToken = sourceToken;
    this.target = target;
    this.terminal = terminal;
  }

  /// Protects against mixed-up addresses, and against a second run after the switch.
  void requireUsableTarget(boolean overwrite, boolean force) {
    String leader = source.get("/v1/status/leader").sendOk().text().strip();
    target = NewServers.withAcceptedToken(target, sourceToken);
    if (leader.equals(target.get("/v1/status/leader").sendOk().text().strip())) {
      throw new CommandError(
          "-from and -http-addr must belong to different clusters, but both have the leader "
              + leader);
    }
    requireSameProtection();
    overwriting = overwrite;
    forced = force;
    if (!overwrite && hasData(target)) {
      throw new CommandError(
          "The new cluster has keys or services; use -overwrite to replace its state");
    }
  }

  /// Unlike a switch, following may lead into a cluster that protects more.
  private void requireSameProtection() {
    if (!hasAccessControl(source, "old cluster in CONSUL_FROM_TOKEN")) {
      return;
    }
    AccessSettings old = AccessSettings.ofCluster(source);
    List<String> lost =
        old.lostIn(
            hasAccessControl(target, "new cluster in CONSUL_HTTP_TOKEN")
                ? AccessSettings.ofCluster(target)
                : new AccessSettings(old.datacenter(), "", false));
    if (!lost.isEmpty()) {
      throw new CommandError(SwitchChecks.REFUSED + "\n  " + String.join("\n  ", lost));
    }
  }

  /// Whether a cluster has keys or services.
  static boolean hasData(Client cluster) {
    try (Response keys = KvCalls.read(KvCalls.keys(cluster, "").param("separator", "/"))) {
      return !JsonObject.listOf(keys.status() == 200 ? keys.json() : null).isEmpty()
          || !ClusterComparison.serviceNames(cluster).isEmpty();
    }
  }

  private static boolean hasAccessControl(Client client, String tokenHint) {
    try (Response response = client.get("/v1/acl/policies").send()) {
      if (response.status() == 403) {
        throw new CommandError("Permission denied: provide a management token of the " + tokenHint);
      }
      return ClusterComparison.hasContent(response);
    }
  }

  /// Copies the state if it has changed, and prints the lag.
  void catchUp() {
    long startNanos = System.nanoTime();
    if (sourceIndexes().equals(copiedIndexes)) {
      currentAsOfNanos = startNanos;
      terminal.print("Up to date: index=" + snapshotIndex + " lag=0s");
    } else {
      copy();
    }
  }

  void copy() {
    long startNanos = System.nanoTime();
    List<String> indexes = sourceIndexes();
    try (Progress progress = terminal.progress();
        FileChannel file = TemporaryFile.open();
        Response snapshot = requestSnapshot(progress)) {
      long bytes =
          progress
              .reading("Downloading", snapshot.body(), Progress.UNKNOWN)
              .transferTo(Channels.newOutputStream(file));
      upload(
          () -> {
            InputStream copy = progress.reading("Uploading", new FileInput(file), bytes);
            progress.then("Restoring");
            return copy;
          },
          bytes);
      snapshotIndex = snapshot.header("X-Consul-Index");
      String omitted = snapshot.header(OMITTED);
      if (!omitted.isEmpty() && reported.add(omitted.replaceAll("\\d", ""))) {
        terminal.error("Warning: the snapshot omits " + omitted);
      }
    } catch (IOException e) {
      throw new ClientError(
          "failed to download the snapshot of the old cluster: " + e.getMessage());
    }
    terminal.print("Copied: index=" + snapshotIndex + " lag=" + lag());
    copiedIndexes = indexes;
    currentAsOfNanos = startNanos;
  }

  private Response requestSnapshot(Progress progress) {
    progress.step("Waiting for the snapshot");
    Response snapshot =
        source
            .get("/v1/snapshot")
            .param("format", "consul")
            .param("force", String.valueOf(forced))
            .sendExpecting(200, 409);
    String lost =
        Stream.of(snapshot.header(OMITTED).split(" \\| ", -1))
            .filter(what -> !what.isEmpty() && RUNTIME_STATE.stream().noneMatch(what::contains))
            .collect(Collectors.joining("; "));
    if (snapshot.status() == 200 && (forced || lost.isEmpty())) {
      return snapshot;
    }

    try (snapshot) {
      throw new CommandError(
          "Refused, because the copy would lose data: "
              + (snapshot.status() == 409
                  ? snapshot.text().strip()
                  : lost + "; accept that with -force"),
          List.of(
              "To keep all data of consul-kv at another site, see docs/guides/second-site.md."));
    }
  }

  private void upload(Supplier<InputStream> snapshot, long bytes) {
    target = NewServers.withAcceptedToken(target, sourceToken);
    requireSameProtection(); // an agent may have restarted with other settings
    try (Response response =
        target
            .put("/v1/snapshot/follow")
            .param("overwrite", String.valueOf(overwriting))
            .body(snapshot, bytes)
            .send()) {
      if (response.status() == 409) {
        throw new CommandError(
            "Stopped: "
                + response.text().strip()
                + ". Repeat these changes in the old cluster if you need them, then start again"
                + " with -overwrite.");
      }
      if (response.status() == 404 || response.status() == 405) {
        throw new CommandError(
            "The agent at -http-addr cannot follow: it must be an agent of consul-kv");
      }
      response.expect(200);
      if (!(response.json() instanceof JsonObject report)) {
        throw new ClientError("the new cluster did not answer with a report");
      }
      new ImportReport(
              unreported(report.object("Included")),
              unreported(report.object("Omitted")),
              List.of())
          .print(terminal);
    }
    overwriting = false;
    target = NewServers.withAcceptedToken(target, sourceToken);
  }

  private Map<String, Long> unreported(JsonObject counts) {
    Map<String, Long> lines = new LinkedHashMap<>();
    for (String what : counts.names()) {
      if (reported.add(what)) {
        lines.put(what, counts.number(what));
      }
    }
    return lines;
  }

  /// The upper bound of the time for which a change has been waiting to be copied.
  String lag() {
    return Requests.since(currentAsOfNanos);
  }

  /// Compares both clusters, prints the result, and returns whether they are equal.
  boolean verify() {
    try (Progress progress = terminal.progress()) {
      return new ClusterComparison(source, target, terminal, progress).run();
    }
  }

  /// Whether keys of the old cluster changed since the last copy started.
  boolean hasNewKeyWrites() {
    return !index(source, KEYS).equals(copiedIndexes.getFirst());
  }

  private List<String> sourceIndexes() {
    return PROBES.stream().map(path -> index(source, path)).toList();
  }

  /// Empty for a table of a disabled feature.
  private static String index(Client client, String path) {
    try (Response response = client.get(path).send()) {
      return ClusterComparison.hasContent(response) || response.status() == 404
          ? response.header("X-Consul-Index")
          : "";
    }
  }
}
