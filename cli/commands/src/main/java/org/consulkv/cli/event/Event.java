package org.consulkv.cli.event;

import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.base.text.RawText;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.GoRegexp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;

/// `consul event`.
public final class Event extends ClientCommand {
  private final Flag name =
      flags.string("name", "NAME", "Name by which watches select the event; required");
  private final Flag node =
      flags.string("node", "REGEXP", "Only for agents whose node name matches");
  private final Flag service =
      flags.string("service", "REGEXP", "Only for agents that have a service whose name matches");
  private final Flag tag =
      flags.string("tag", "REGEXP", "With -service, only if that service has a matching tag");

  public Event() {
    super(RequestScope.AGENT, "Error firing event");
    limitTextArguments(0);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul event -name=NAME [options] [PAYLOAD]",
        "Broadcasts an event to the agents",
        """
        Prints the ID of the event. Events travel by gossip: the payload must be small,
        and neither delivery nor order is guaranteed. To react to them, use
        "consul watch -type=event".
        """,
        "consul event -name=deploy -service=web v42");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (name.text().isEmpty()) {
      return failWithHelp("Event name must be specified", terminal);
    }
    Pattern _ = GoRegexp.compile(node.text(), "Failed to compile node filter regexp");
    Pattern _ = GoRegexp.compile(service.text(), "Failed to compile service filter regexp");
    Pattern _ = GoRegexp.compile(tag.text(), "Failed to compile tag filter regexp");
    if (!tag.text().isEmpty() && service.text().isEmpty()) {
      return terminal.fail("Cannot provide tag filter without service filter.");
    }
    if (arguments.size() > 1) {
      return terminal.fail("Too many command line arguments.");
    }
    Request request = client.put("/v1/event/fire/" + PercentEncoding.segment(name.text()));
    for (Flag filter : List.of(node, service, tag)) {
      request.paramIfGiven(filter.name(), filter.text());
    }
    if (!arguments.isEmpty()) {
      request.body(RawText.encode(arguments.get(0)));
    }
    terminal.print("Event ID: " + request.sendOk().object().text("ID"));
    return ExitCode.OK;
  }
}
