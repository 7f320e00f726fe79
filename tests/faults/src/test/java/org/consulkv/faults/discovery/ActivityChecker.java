package org.consulkv.faults.discovery;

import static org.consulkv.faults.node.Retry.succeed;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.discovery.ActivityReplay;
import org.consulkv.testkit.discovery.ActivityReplay.Check;
import org.consulkv.testkit.discovery.ActivityReplay.Listing;
import org.consulkv.testkit.discovery.ActivityReplay.Row;
import org.consulkv.testkit.machine.Await;
import tools.jackson.databind.JsonNode;

/// Collects the activity log of one datacenter and what its observers saw, for [ActivityReplay]. It
/// keeps the rows, because a long run has more than the log holds.
///
/// Threading: any thread may call [#saw]; one thread calls [#compare].
final class ActivityChecker {
  private final List<Node> servers;
  private final List<Subject> subjects;
  private final Set<Listing> listings = ConcurrentHashMap.newKeySet();
  private final List<JsonNode> rows = new ArrayList<>();

  ActivityChecker(List<Node> servers, List<Subject> subjects) {
    this.servers = servers;
    this.subjects = subjects;
  }

  /// Records the response to a consistent read, if it is about this datacenter.
  void saw(Subject subject, Answer.Reply reply) {
    if (subjects.contains(subject)) {
      listings.add(listing(subject, reply.index(), reply.body()));
    }
  }

  private static Listing listing(Subject subject, long index, String body) {
    Set<String> owners =
        KvJson.tree(body.isBlank() ? "[]" : body)
            .valueStream()
            .map(it ->
                subject == Subject.KEYS
                    ? it.path("Key").asString()
                    : it.at("/Node/Node").asString() + "/" + it.at("/Service/ID").asString())
            .collect(Collectors.toSet());
    return new Listing(subject == Subject.KEYS, index, owners);
  }

  /// Returns the differences between the log and the listings, the catalog, and the logs of the
  /// other servers. All servers must be connected.
  List<String> compare() {
    Set<Listing> seen = new HashSet<>(listings); // before the log, which must cover them
    int compared = rows.size();
    List<Listing> last = new ArrayList<>();
    List<Check> checks = new ArrayList<>();
    Await.until(
        TimeLimits.HANG,
        () -> {
          readNewRows();
          int before = rows.size();
          last.clear();
          subjects.forEach(subject -> last.add(present(subject)));
          checks.clear();
          checks.addAll(checks());
          readNewRows();
          return rows.size() == before;
        },
        () -> "the activity log gets no row while the catalog is read");
    seen.addAll(last);
    List<String> violations =
        new ArrayList<>(
            ActivityReplay.compare(rows.stream().map(ActivityChecker::row).toList(), seen, checks));
    servers.forEach(server -> compareCopy(server, compared, violations));
    System.out.printf(
        "%s compared %d rows of the activity log with %d listings%n",
        Journal.now(), rows.size(), seen.size());
    return violations;
  }

  private static Row row(JsonNode json) {
    return Row.of(field -> json.path(field).asString());
  }

  private void readNewRows() {
    rows.addAll(read(servers.getFirst(), lastId(rows, 0), "&consistent"));
  }

  private static long lastId(List<JsonNode> rows, long otherwise) {
    return rows.isEmpty() ? otherwise : rows.getLast().path("ID").asLong();
  }

  private static List<JsonNode> read(Node server, long afterId, String consistency) {
    List<JsonNode> read = new ArrayList<>();
    JsonNode page;
    do {
      page = get(server, "/v1/activity?after=" + lastId(read, afterId) + consistency);
      if (page.path("Gap").asBoolean()) {
        throw new AssertionError("the activity log has a gap after row " + afterId);
      }
      page.path("Rows").forEach(read::add);
    } while (page.path("More").asBoolean());
    return read;
  }

  private void compareCopy(Node server, int compared, List<String> violations) {
    long afterId = lastId(rows.subList(0, compared), 0);
    List<JsonNode> expected = rows.subList(compared, rows.size());
    Await.until(
        TimeLimits.HANG,
        () -> read(server, afterId, "&stale").size() >= expected.size(),
        () -> Deployment.name(server) + " has row " + rows.size() + " of the activity log");
    List<JsonNode> copy = read(server, afterId, "&stale");
    for (int i = 0; i < expected.size(); i++) {
      if (!copy.get(i).equals(expected.get(i))) {
        violations.add(
            "%s has %s for %s".formatted(Deployment.name(server), copy.get(i), expected.get(i)));
      }
    }
  }

  /// The listing that all rows must lead to.
  private Listing present(Subject subject) {
    Node server = servers.getFirst();
    String body =
        succeed(
            "list " + subject,
            () -> {
              Answer answer = server.client().get(subject.path(server) + "&consistent");
              return answer instanceof Answer.Reply reply && reply.status() == 404
                  ? new Answer.Reply(200, reply.index(), "[]")
                  : answer;
            });
    return listing(subject, Long.MAX_VALUE, body);
  }

  private List<Check> checks() {
    return get(servers.getFirst(), "/v1/health/state/any?consistent")
        .valueStream()
        .map(it ->
            new Check(
                it.path("Node").asString() + "/" + it.path("ServiceID").asString(),
                it.path("CheckID").asString(),
                it.path("Status").asString()))
        .toList();
  }

  private static JsonNode get(Node server, String path) {
    return KvJson.tree(succeed("read " + path, () -> server.client().get(path)));
  }
}
