package org.consulkv.cli.doctor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul doctor`. The agent finds the problems, as it does for the web interface. The command
/// itself only explains why an agent does not answer.
public final class Doctor extends ClientCommand {
  /// Longer than an agent takes for an examination, so that its own explanation arrives.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int WIDTH = 100;
  private static final String EXPIRED = "certificate-expires";

  private final OutputFormat format = outputFormat();
  private final Flag ignore =
      flags.list("ignore", "ID", "Ignores a kind of finding, such as no-recent-snapshot");

  public Doctor() {
    super(RequestScope.AGENT, "Error examining the agent");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul doctor [options]",
        "Diagnoses an agent and its cluster, and suggests fixes",
        """
        Examines the agent and all servers of its datacenter: leader, failure tolerance,
        ports, disks, memory, clocks, certificates, tokens, ACLs, encryption,
        snapshots, failed members, releases and conflicting registrations. It works
        without a leader, and changes no data.

        The token needs agent:read, node:read, service:read and operator:read. The
        report lists what could not be examined, and why.

        The exit status is 0 if all is well, 2 if there are findings, and 1 if there are
        none but something could not be examined.
        """,
        "consul doctor",
        "consul doctor -format=json -ignore=no-recent-snapshot");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    JsonObject report = examine(client.withTimeout(TIMEOUT));
    if (!format.printed(report, terminal)) {
      Color.printReport(text(report), terminal);
    }
    if (!report.list("Findings").isEmpty()) {
      return ExitCode.PROBLEMS;
    }
    // An incomplete examination never counts as a success.
    return report.list("NotExamined").isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private JsonObject examine(Client client) {
    Request request = client.get("/v1/internal/doctor");
    ignore.all().forEach(id -> request.param("ignore", id));
    try (Response response = request.send()) {
      if (response.status() == 200
          && response.json() instanceof JsonObject report
          && report.has("Findings")) {
        return report;
      }
      if (response.status() == 200) {
        return unanswered(new ClientError("the response is not a report", 200));
      }
      ClientError error = response.unexpected();
      if (error.kind() == FailureKind.BAD_REQUEST && !ignore.all().isEmpty()) {
        // The agent's reason starts with the name of the only parameter.
        throw new CommandError("Error! -" + error.reason());
      }
      return unanswered(error);
    } catch (ClientError e) {
      return unanswered(e);
    }
  }

  private JsonObject unanswered(ClientError error) {
    JsonObject expiry =
        new JsonObject()
            .put("ID", EXPIRED)
            .put("Severity", "critical")
            .put("Summary", "A certificate has expired")
            .put(
                "Evidence",
                List.of("the HTTPS certificate of the agent has expired, or is not valid yet"))
            .put("OmittedEvidence", 0)
            .put("Advice", "Replace its file, and send SIGHUP to the agent.");
    JsonObject gap =
        new JsonObject()
            .put("Subject", "the agent and its cluster")
            .put("Reason", error.text())
            .put("Advice", advice(error));
    boolean expired =
        error.fault() == NetworkFault.CERTIFICATE_EXPIRED && !ignore.all().contains(EXPIRED);
    return new JsonObject()
        .put("Examined", List.of())
        .put("Findings", expired ? List.of(expiry) : List.of())
        .put("NotExamined", List.of(gap));
  }

  private static String advice(ClientError error) {
    int status = error.status();
    if (status == 200 || status == 404) {
      return "Check that the address is that of an agent of consul-kv.";
    }

    if (error.fault().isTls() || error.kind() == FailureKind.TLS_REQUIRED) {
      return "For HTTPS, start the address with https://, and set CONSUL_CACERT. If the agent"
          + " verifies clients, also set CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY. A load balancer"
          + " closes connections while no server is ready: then give a server's own address.";
    }
    if (status == 403) {
      return "Pass a token that a proxy in between accepts, and check that the agent's"
          + " block_endpoints allows /v1/internal/doctor.";
    }
    if (status > 0) {
      return "Run the command again, or read the agent's log.";
    }
    return "Check that the agent runs (\"systemctl status consul\", \"journalctl -u consul\"), and"
        + " that -http-addr or CONSUL_HTTP_ADDR matches its client_addr and port.";
  }

  private static String text(JsonObject report) {
    List<String> lines = new ArrayList<>();
    for (JsonObject finding : report.objects("Findings")) {
      String severity = finding.text("Severity").toUpperCase(Locale.ROOT);
      lines.add(severity + ": " + finding.text("Summary") + " [" + finding.text("ID") + "]");
      finding.list("Evidence").forEach(line -> lines.add("  - " + line));
      if (finding.number("OmittedEvidence") > 0) {
        lines.add("  - and " + finding.number("OmittedEvidence") + " more");
      }
      lines.addAll(wrapped(finding.text("Advice")));
    }
    for (JsonObject gap : report.objects("NotExamined")) {
      lines.add("NOT EXAMINED: " + gap.text("Subject"));
      lines.add("  - " + gap.text("Reason"));
      lines.addAll(wrapped(gap.text("Advice")));
    }
    report.objects("Watches").forEach(watch -> lines.add(describe(watch)));
    lines.add(summary(report));
    lines.replaceAll(Quoting::escapeLine);
    return String.join("\n", lines);
  }

  private static String describe(JsonObject watch) {
    long lagSeconds = watch.number("LagMillis") / 1000;
    return "Shared watch "
        + watch.text("Name")
        + (watch.text("Sender").isEmpty() ? ": no sender" : ": sent by " + watch.text("Sender"))
        + (lagSeconds == 0 ? ", up to date" : ", " + lagSeconds + " s behind")
        + (watch.text("LastError").isEmpty()
            ? ", no errors."
            : ". Last error, at " + watch.text("ErrorTime") + ": " + watch.text("LastError"));
  }

  private static String summary(JsonObject report) {
    int found = report.list("Findings").size();
    List<String> examined = report.list("Examined").stream().map(JsonObject::textOf).toList();
    if (examined.isEmpty() && found == 0) {
      return "No agent could be examined.";
    }
    return (found == 0 ? "No problems" : found == 1 ? "1 problem" : found + " problems")
        + (report.list("NotExamined").isEmpty()
            ? " found."
            : " found, but the examination is incomplete.")
        + (examined.isEmpty() ? "" : " Examined: " + String.join(", ", examined) + ".");
  }

  /// The last line is empty.
  private static List<String> wrapped(String advice) {
    return List.of(
        advice.replaceAll("(.{1," + (WIDTH - 2) + "})(?: |$)", "  $1\n").split("\n", -1));
  }
}
