package org.consulkv.cli.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonWriter;

/// `consul doctor`.
public final class Doctor extends ClientCommand {
  /// Longer than an agent waits for servers, so that its own explanation arrives.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final OutputFormat format = outputFormat();
  private final Flag ignore =
      flags.list("ignore", "ID", "Leaves out a kind of finding, such as no-recent-snapshot");

  public Doctor() {
    super(RequestScope.AGENT);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul doctor [options]",
        "Finds problems of an agent and its cluster, and says what to do",
        """
        Examines the agent and all servers of its datacenter: leader, failure tolerance,
        ports, disks, memory, clocks, certificates, tokens, access control, encryption,
        snapshots, failed members and releases. It works without a leader, and changes
        no data.

        The token needs agent:read, node:read and operator:read. The report lists what
        could not be examined, and why.

        The exit status is 0 if all is well, 2 if there are findings, and 1 if there are
        none but something could not be examined.
        """,
        "consul doctor",
        "consul doctor -format=json -ignore=no-recent-snapshot");
  }

  @Override
  protected String failure() {
    return "Error examining the agent";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    var report = new Report(ignored());
    new Examination(client.withTimeout(TIMEOUT), report)
        .run()
        .ifPresent(facts -> new Diagnosis(facts, report).run());
    terminal.print(
        format.isJson()
            ? JsonWriter.indented(report.json(), "    ")
            : Color.report(report.text(), terminal));
    return report.exitCode();
  }

  private Set<Problem> ignored() {
    List<String> known = Stream.of(Problem.values()).map(Problem::id).toList();
    for (String id : ignore.all()) {
      if (!known.contains(id)) {
        throw new CommandError("Error! -ignore must be one of: " + String.join(", ", known));
      }
    }
    return Stream.of(Problem.values())
        .filter(problem -> ignore.all().contains(problem.id()))
        .collect(Collectors.toSet());
  }
}
