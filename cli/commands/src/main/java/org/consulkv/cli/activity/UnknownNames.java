package org.consulkv.cli.activity;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.watch.ActivityPage;

/// Warns of a service or node that a selection of activity names, but that the token sees neither
/// in the catalog nor in any row of the log. Such a selection is silent for ever if the name is
/// mistyped or the token may not read it. It is no error, because the name may be registered later.
public final class UnknownNames {
  private static final int OFFERED_NAMES = 5;

  private UnknownNames() {}

  /// Returns one line for each unknown name. A failed lookup is a line too, and is not retried.
  ///
  /// @param service empty if none is selected
  /// @param node empty if none is selected
  public static List<String> warnings(Client client, String service, String node) {
    Client lookups = client.forHints();
    List<String> lines = new ArrayList<>();
    try {
      if (!service.isEmpty()
          && !hasInstance(lookups, service)
          && !hasRow(lookups, "service", service)) {
        lines.add(
            "Warning: the token sees no instance and no activity of the service "
                + Quoting.go(service)
                + ". Check the name, and that the token has service:read and node:read."
                + similarService(lookups, service));
      }
      if (!node.isEmpty() && !hasNode(lookups, node) && !hasRow(lookups, "node", node)) {
        lines.add(
            "Warning: the token sees no node "
                + Quoting.go(node)
                + " and no activity of it. Check the name, and that the token has node:read.");
      }
    } catch (ClientError e) {
      lines.add("Failed to check that the selected service or node exists: " + e.text());
    }
    return lines;
  }

  private static boolean hasInstance(Client client, String service) {
    try (Response response =
        client.get("/v1/catalog/service/" + PercentEncoding.segment(service)).sendOk()) {
      return response.nextElement() != null;
    }
  }

  /// The filter leaves out the instances. The route also accepts an ID, which selects no rows.
  private static boolean hasNode(Client client, String node) {
    Request request = client.get("/v1/catalog/node/" + PercentEncoding.segment(node));
    return request.param("filter", "ID == \"\"").sendOk().json() instanceof JsonObject found
        && FoldedName.same(found.object("Node").text("Node"), node);
  }

  /// Considers the whole log, whatever else the selection asks for.
  private static boolean hasRow(Client client, String parameter, String name) {
    Request request = client.get("/v1/activity").param("limit", "1").param(parameter, name);
    return !ActivityPage.read(request).rows().isEmpty();
  }

  /// Offers the registered and removed services that contain the name, or else the nearest one.
  private static String similarService(Client client, String name) {
    var known = new TreeSet<>(client.get("/v1/catalog/services").sendOk().object().names());
    Request removals =
        client
            .get("/v1/activity")
            .param("filter", "To == deregistered")
            .param("latest", "")
            .param("limit", Integer.toString(Activity.MAX_LIMIT));
    ActivityPage.read(removals).rows().forEach(row -> known.add(row.text("ServiceName")));
    known.removeIf(it -> it.isEmpty() || FoldedName.same(it, name));
    List<String> containing =
        known.stream().filter(it -> FoldedName.fold(it).contains(FoldedName.fold(name))).toList();
    List<String> offered =
        (containing.isEmpty() ? Choices.nearest(name, known).stream() : containing.stream())
            .limit(OFFERED_NAMES)
            .map(Quoting::go)
            .toList();
    return offered.isEmpty() ? "" : " Did you mean " + Choices.list(offered) + "?";
  }
}
