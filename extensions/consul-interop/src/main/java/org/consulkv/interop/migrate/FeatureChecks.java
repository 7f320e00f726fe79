package org.consulkv.interop.migrate;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.base.text.FoldedName;
import org.consulkv.cli.command.Terminal;
import org.consulkv.interop.support.ConsulFeature;
import org.consulkv.interop.support.ConsulSupport;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// Finds the releases and features of Consul that would stop working at the switch.
///
/// Access control filters Consul's lists without an error, so the objects come from a snapshot,
/// which is complete or refused.
///
/// Threading: confined to one thread.
record FeatureChecks(List<OldServer> old, SwitchChecks checks, Terminal terminal) {
  private static final int FIRST_WITH_PEERING = 13;
  private static final int FIRST_WITH_DATAPLANE = 14;
  private static final int LEFT = 3;

  /// Prints the releases in the pool, and refuses those that the new servers cannot serve.
  ///
  /// @param status of the new servers
  void releases(JsonObject status) {
    checks.require(
        status.has("Releases"), "the new servers do not report Consul's releases; upgrade them");
    terminal.print("Consul agents in the pool, including servers:");
    for (JsonObject group : status.objects("Releases")) {
      String release = group.text("Release");
      long count = group.number("Count");
      terminal.print(String.format(Locale.ROOT, "%9d  %s: %s", count, release, group.text("Note")));
      checks.require(
          group.isTrue("Supported"),
          SwitchChecks.some(Requests.texts(group, "Nodes"), count)
              + " with "
              + release
              + ": "
              + group.text("Note")
              + "; "
              + ConsulSupport.ADVICE);
    }
  }

  /// Refuses the objects in Consul's state that would stop working.
  ///
  /// @param members of the pool, from `/v1/internal/ui/agents`. If the token hides one, its proxies
  ///   count as having no agent
  void objects(List<ConsulFeature.Use> uses, List<JsonObject> members) {
    Map<String, JsonObject> byNode = new HashMap<>();
    members.stream()
        .filter(member -> member.number("Status") != LEFT)
        .forEach(member -> byNode.put(FoldedName.fold(member.text("Name")), member));
    int minor = old.stream().mapToInt(OldServer::minorRelease).max().orElseThrow();
    boolean hasDataplane = minor >= FIRST_WITH_DATAPLANE;
    // An agent that is hidden or down may be as new as the servers.
    String newest = ConsulRelease.line(minor).toString();
    for (ConsulFeature.Use use : uses) {
      ConsulFeature feature = use.feature();
      String name = use.node().isEmpty() ? use.name() : use.name() + " on " + use.node();
      JsonObject agent = byNode.get(FoldedName.fold(use.node()));
      if (feature != ConsulFeature.PROXY && feature != ConsulFeature.TRANSPARENT_PROXY) {
        refuse(feature, name);
      } else if (agent == null ? hasDataplane : agent.isTrue("Server")) {
        refuse(ConsulFeature.PROXY, name);
      } else if (!feature.worksOn(agent == null ? newest : agent.text("Version"))) {
        refuse(feature, name);
      }
    }
  }

  /// Refuses peerings. A restore cannot read their records, so this asks the leader.
  void peerings(OldServer leader) {
    if (leader.minorRelease() < FIRST_WITH_PEERING || leader.disablesPeering()) {
      return;
    }
    try (Response response = leader.api().get("/v1/peerings").send()) {
      if (response.status() == 404) {
        return;
      }
      response.expect(200);
      if (response.isFiltered()) {
        throw new ClientError("ACLs have filtered the list");
      }
      response.objects().forEach(peering -> refuse(ConsulFeature.PEERING, peering.text("Name")));
    } catch (ClientError e) {
      checks.require(
          false,
          "cannot list the peerings of Consul: "
              + e.text()
              + "; CONSUL_FROM_TOKEN must be a management token");
    }
  }

  /// Only warns, because Consul opens the port by default, and does not list who uses it.
  void warnOfGrpc() {
    List<String> names = old.stream().filter(OldServer::offersGrpc).map(OldServer::name).toList();
    if (!names.isEmpty()) {
      terminal.error(
          "Warning: the gRPC port of "
              + SwitchChecks.some(names, names.size())
              + " ends with the switch. The new servers have none: programs that find or call"
              + " servers through it, such as the controllers of consul-k8s, stop working");
    }
  }

  private void refuse(ConsulFeature feature, String name) {
    checks.refuse(feature.problem() + "; " + feature.advice(), name);
  }
}
