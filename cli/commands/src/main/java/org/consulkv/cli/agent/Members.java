package org.consulkv.cli.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.GoRegexp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul members`.
public final class Members extends ClientCommand {
  private final Flag detailed = flags.toggle("detailed", "Prints all gossip tags of each member");
  private final Flag filter =
      flags.string(
          "filter", "EXPRESSION", "Lists only members that match, such as 'Tags.role == consul'");
  private final Flag segment =
      flags
          .string(
              "segment", "NAME", "No effect: there are no segments, and agents refuse other names")
          .byDefault("_all");
  private final Flag status =
      flags
          .string(
              "status",
              "REGEXP",
              "Lists only members whose status matches, such as alive or failed")
          .byDefault(".*");
  private final Flag wan =
      flags.toggle("wan", "Lists the WAN pool, which has the servers of all datacenters");
  private final OutputFormat format = outputFormat();

  public Members() {
    super(RequestScope.AGENT, "Error retrieving members");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul members [options]",
        "Lists the agents in the gossip pool",
        """
        The list is what the agent has learned through gossip, so agents can disagree
        for a moment. If no member matches, the command exits with status 2.
        """,
        "consul members",
        "consul members -status='failed|left'");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Pattern wanted = GoRegexp.compile(status.text(), "Failed to compile status regexp");
    Request request = client.get("/v1/agent/members");
    if (wan.isOn()) {
      request.param("wan", "1");
    } else if (!segment.text().isEmpty()) {
      request.param("segment", segment.text());
    }
    request.paramIfGiven("filter", filter.text());
    List<Member> members = new ArrayList<>();
    for (JsonObject json : request.sendOk().objects()) {
      Member member = Member.of(json);
      if (wanted.matcher(member.status()).find()) {
        members.add(member);
      }
    }
    members.sort(Member.ORDER);
    if (format.isJson()) {
      OutputFormat.printJson(members.stream().map(Member::json).toList(), terminal);
    } else if (!members.isEmpty()) {
      String table = detailed.isOn() ? withTags(members) : withoutTags(members);
      Color.printTable(table, "Status", terminal);
    }
    if (members.isEmpty()) {
      if (Stream.concat(Member.STATUSES.stream(), Stream.of(Member.RESTARTING))
          .noneMatch(wanted.asPredicate())) {
        terminal.hint("-status matches no status. Use alive, leaving, left, failed or restarting.");
      }
      return ExitCode.NO_MATCH;
    }

    return ExitCode.OK;
  }

  private static String withoutTags(List<Member> members) {
    Columns table =
        new Columns()
            .row("Node", "Address", "Status", "Type", "Build", "Protocol", "DC", "Segment");
    for (Member member : members) {
      table.row(
          member.name(),
          member.address(),
          member.status(),
          member.type(),
          member.build(),
          member.tag("vsn"),
          member.tag("dc"),
          member.segment());
    }
    return table.toString();
  }

  private static String withTags(List<Member> members) {
    Columns table = new Columns().row("Node", "Address", "Status", "Tags");
    for (Member member : members) {
      table.row(member.name(), member.address(), member.status(), member.allTags());
    }
    return table.toString();
  }
}
