package org.consulkv.http.cluster.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.state.agentless.AgentlessNode;

/// Reports the versions of their configuration that instances have refused. It leaves out the
/// reasons, which may quote values.
final class RefusalFindings {
  /// Lists the checks that may publish a refusal (docs/reference/rollouts.md).
  static final String PATH =
      "/v1/health/state/passing?filter=" + URLEncoder.encode("Notes contains `\"Refused\"`", UTF_8);

  private static final int MAX_EVIDENCE = 300;

  private RefusalFindings() {}

  static void add(List<Fact> checks, Report report) {
    for (Fact check : checks) {
      Fact published = publication(check);
      Fact refused = published.object("Refused");
      if (!refused.text("Version").isEmpty()) {
        boolean isWithdrawn = published.number("Index") > refused.number("Index");
        String key = refused.text("Key");
        String node = check.text("Node");
        String evidence =
            check.text("ServiceID")
                + " of "
                + check.text("ServiceName")
                + (AgentlessNode.hasName(node) ? "" : " on " + node)
                + " refused version "
                + refused.text("Version")
                + " of \""
                + (key.isEmpty() ? published.text("Prefix") : key)
                + (isWithdrawn ? "\", which was withdrawn" : "\"");
        report.add(
            Report.Severity.WARNING,
            Problem.CONFIG_REFUSED,
            Quoting.printable(Quoting.abbreviate(evidence, MAX_EVIDENCE)));
      }
    }
  }

  private static Fact publication(Fact check) {
    if (!check.text("CheckID").equals("service:" + check.text("ServiceID") + ":config")) {
      return Fact.NONE;
    }
    try {
      return new Fact(JsonReader.read(check.text("Notes").getBytes(UTF_8), Integer.MAX_VALUE));
    } catch (JsonDecodeException _) {
      return Fact.NONE; // ordinary notes
    }
  }
}
