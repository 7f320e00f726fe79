package org.consulkv.interop.migrate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;

/// Collects the reasons why the servers of one kind cannot replace those of the other.
///
/// Threading: confined to one thread.
final class SwitchChecks {
  /// The settings that must be equal, with their keys in the configuration.
  private static final Map<String, String> SETTINGS =
      new TreeMap<>(
          Map.of(
              "Datacenter", "datacenter",
              "PrimaryDatacenter", "primary_datacenter",
              "ACLPolicy", AccessSettings.POLICY_KEY,
              "KeyListPolicy", AccessSettings.KEY_LIST_KEY,
              "GossipEncrypted", "the use of encrypt",
              "Certificate", "the use of cert_file",
              "VerifyIncoming", "verify_incoming",
              "AutoEncrypt", "auto_encrypt.allow_tls"));

  static final String REFUSED = "Refused, nothing was changed:";

  private static final int MAX_NAMED = 10;

  /// Each problem, with the servers or objects that have it.
  private final Map<String, SortedSet<String>> problems = new LinkedHashMap<>();

  /// Runs the checks of both directions.
  ///
  /// @param status of the new servers
  SwitchChecks(List<OldServer> old, Client newApi, JsonObject status) {
    Map<String, JsonObject> ours = new TreeMap<>();
    for (JsonObject server : status.objects("Servers")) {
      if (server.text("Error").isEmpty()) {
        ours.put(server.text("Node"), server.object("State").object("Settings"));
      } else {
        refuse("new servers do not answer (" + server.text("Error") + ")", server.text("Node"));
      }
    }
    Map<String, JsonObject> theirs = new TreeMap<>();
    old.forEach(server -> theirs.put(server.name(), server.settings()));
    compare(theirs, ours);
    require(
        status.number("OwnClients") == 0,
        status.number("OwnClients")
            + " consul-kv client agents are in the pool, and cannot use Consul's servers");
    old.stream()
        .filter(OldServer::usesAutoConfig)
        .forEach(server -> refuse("auto_config is not supported; use auto_encrypt", server.name()));
    for (Client api : List.of(old.getFirst().api(), newApi)) {
      List<?> datacenters = JsonObject.listOf(api.get("/v1/catalog/datacenters").sendOk().json());
      require(
          datacenters.size() < 2,
          "the datacenters " + datacenters + " are federated; both kinds of servers cannot be");
    }
  }

  /// Both maps have the settings of servers by their names.
  private void compare(Map<String, JsonObject> theirs, Map<String, JsonObject> ours) {
    SETTINGS.forEach((field, key) -> {
      Map<String, List<String>> byValue = new LinkedHashMap<>();
      for (Map<String, JsonObject> servers : List.of(theirs, ours)) {
        servers.forEach((name, settings) ->
            byValue
                .computeIfAbsent(String.valueOf(settings.get(field)), _ -> new ArrayList<>())
                .add(name));
      }
      require(
          byValue.size() < 2,
          byValue.entrySet().stream()
              .map(it -> '"' + it.getKey() + "\" on " + some(it.getValue(), it.getValue().size()))
              .collect(Collectors.joining("; ", key + " differs: ", "")));
    });
    if (theirs.values().stream().anyMatch(settings -> settings.isTrue("Connect"))) {
      ours.forEach((name, settings) -> {
        if (!settings.isTrue("Connect")) {
          refuse("Consul has connect.enabled; set it on the new servers, too", name);
        }
      });
    }
  }

  /// Adds a server or object to the line of a problem.
  void refuse(String problem, String subject) {
    problems.computeIfAbsent(problem, _ -> new TreeSet<>()).add(subject);
  }

  /// Lists the first names, without characters that would control a terminal.
  ///
  /// @param total of all, also those that are not among the names
  static String some(Collection<String> names, long total) {
    List<String> first = names.stream().limit(MAX_NAMED).toList();
    return String.join(", ", first).replaceAll("\\p{Cc}", "?")
        + (total > first.size() ? " and " + (total - first.size()) + " more" : "");
  }

  void require(boolean condition, String problem) {
    if (!condition) {
      problems.putIfAbsent(problem, new TreeSet<>());
    }
  }

  /// @throws CommandError with all problems, if there is one
  void pass() {
    if (!problems.isEmpty()) {
      var text = new StringBuilder(REFUSED);
      problems.forEach((problem, subjects) ->
          text.append("\n  ")
              .append(problem)
              .append(subjects.isEmpty() ? "" : ": " + some(subjects, subjects.size())));
      throw new CommandError(text.toString());
    }
  }
}
