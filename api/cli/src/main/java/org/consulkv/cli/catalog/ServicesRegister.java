package org.consulkv.cli.catalog;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.HostPort;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonNumber;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonWriter;

/// `consul services register`.
public final class ServicesRegister extends ClientCommand {
  private final Flag address =
      flags.string("address", "HOST", "Host of the instance, if it differs from that of the node");
  private final Flag id =
      flags.string("id", "ID", "Identifies the instance on this agent; the name if omitted");
  private final Flag kind =
      flags.string(
          "kind", "KIND", "Role in a service mesh, such as mesh-gateway; omit it otherwise");
  private final Flag meta = flags.list("meta", "KEY=VALUE", "Attaches metadata to the instance");
  private final Flag name =
      flags.string("name", "NAME", "Name under which clients discover the service");
  private final Flag port =
      flags.declare("port", FlagKind.INT, "0", "Port on which the instance listens");
  private final Flag socket =
      flags.string("socket", "PATH", "Unix socket on which the instance listens");
  private final Flag tag = flags.list("tag", "TAG", "Attaches a tag to the instance");
  private final Flag taggedAddress =
      flags.list(
          "tagged-address", "NAME=ADDRESS", "Adds a named address, such as wan=203.0.113.7:443");

  private final HclReader hcl;

  public ServicesRegister(HclReader hcl) {
    super(RequestScope.NAMESPACE);
    this.hcl = hcl;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul services register [options] [PATH...]",
        "Adds services to the agent, or replaces them",
        """
        Describe one service with -name and the other options, or give files or
        directories with service blocks in HCL or JSON. Only files can define health
        checks. With files, the options that describe a service have no effect.

        The request is for the agent itself, so -datacenter and -stale have no effect.
        """,
        "consul services register -name=web -port=8080 -tag=v2",
        "consul services register web.hcl");
  }

  @Override
  protected String failure() {
    return "Error registering service";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() && name.text().isEmpty()) {
      return terminal.fail("Service registration requires at least one argument or flags.");
    }
    if (!arguments.isEmpty() && !name.text().isEmpty()) {
      return terminal.fail("Service registration requires arguments or flags, not both.");
    }
    List<JsonObject> services = new ArrayList<>();
    if (arguments.isEmpty()) {
      services.add(fromFlags());
    }
    for (String file : arguments) {
      services.addAll(ServiceFile.read(file, hcl));
    }
    for (JsonObject service : services) {
      String shown = JsonObject.textOf(service.find("Name"));
      try {
        client
            .put("/v1/agent/service/register")
            .body(JsonWriter.compact(service).getBytes(StandardCharsets.UTF_8))
            .sendOk()
            .close();
      } catch (ClientError e) {
        return terminal.fail("Error registering service " + Quoting.go(shown) + ": " + e.text());
      }
      terminal.print("Registered service: " + shown);
    }
    return ExitCode.OK;
  }

  private JsonObject fromFlags() {
    JsonObject service = new JsonObject();
    text(service, "Kind", kind);
    text(service, "ID", id);
    service.put("Name", name.text());
    if (!tag.all().isEmpty()) {
      service.put("Tags", tag.all());
    }
    service.put("Port", portNumber());
    text(service, "Address", address);
    text(service, "SocketPath", socket);
    JsonObject pairs = new JsonObject();
    for (String pair : meta.all()) {
      int equals = NodeMeta.separator(pair, meta);
      pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    if (meta.isSet()) {
      service.put("Meta", pairs);
    }
    JsonObject addresses = new JsonObject();
    for (String pair : taggedAddress.all()) {
      int equals = NodeMeta.separator(pair, taggedAddress);
      addresses.put(pair.substring(0, equals), tagged(pair, equals));
    }
    return taggedAddress.isSet() ? service.put("TaggedAddresses", addresses) : service;
  }

  /// Parses `address` or `address:port`. The default port is the service's.
  private JsonObject tagged(String pair, int equals) {
    try {
      HostPort address = HostPort.parse(pair.substring(equals + 1), -1);
      return new JsonObject()
          .put("Address", address.host())
          .put(
              "Port",
              address.port() < 0 ? portNumber() : new JsonNumber(Integer.toString(address.port())));
    } catch (IllegalArgumentException e) {
      throw new CommandError(
          "invalid value " + Quoting.go(pair) + " for flag -tagged-address: " + e.getMessage());
    }
  }

  /// The agent checks the range.
  private JsonNumber portNumber() {
    return new JsonNumber(Long.toString(port.number()));
  }

  private static void text(JsonObject service, String field, Flag flag) {
    if (!flag.text().isEmpty()) {
      service.put(field, flag.text());
    }
  }
}
