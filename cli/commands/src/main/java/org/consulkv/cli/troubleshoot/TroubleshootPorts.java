package org.consulkv.cli.troubleshoot;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.net.Destinations;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul troubleshoot ports`.
public final class TroubleshootPorts extends Command {
  private static final int TIMEOUT_MILLIS = 5000;
  private static final String OPEN = "is open.";

  private final Flag host =
      flags.string("host", "HOST", "Name or address of the machine").byDefault("127.0.0.1");
  private final Flag ports =
      flags
          .string("ports", "LIST", "Ports to try, separated by commas")
          .byDefault("8300,8301,8302,8500,8501,8600");
  private final OutputFormat format = outputFormat();

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul troubleshoot ports [options]",
        "Tests which TCP ports of a machine accept connections",
        """
        Prints a line for each port, after at most five seconds. A port that cannot be
        reached does not change the exit status, because few agents open all ports.
        """,
        "consul troubleshoot ports -host=10.0.0.5 -ports=8300,8301");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    List<String> list = List.of(ports.text().split(" *, *", -1));
    for (String port : list) {
      if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65535) {
        return terminal.fail("Invalid -ports: \"" + port + "\" is not a port");
      }
    }
    List<JsonObject> results = new ArrayList<>();
    for (String port : list) {
      int number = Integer.parseInt(port);
      String result = probe(number);
      results.add(
          new JsonObject()
              .put("Host", host.text())
              .put("Port", number)
              .put("Open", result.equals(OPEN)));
      if (!format.isJson()) {
        terminal.print("TCP: Port " + port + " on " + host.text() + " " + result);
      }
    }
    if (format.isJson()) {
      OutputFormat.printJson(results, terminal);
    }
    return ExitCode.OK;
  }

  private String probe(int port) {
    var address = new InetSocketAddress(host.text(), port);
    if (address.isUnresolved()) {
      throw new CommandError("Invalid -host: cannot resolve \"" + host.text() + "\"");
    }
    String result = "";
    for (InetAddress one : Destinations.of(address.getAddress())) {
      try (var socket = new Socket()) {
        socket.connect(new InetSocketAddress(one, port), TIMEOUT_MILLIS);
        return OPEN;
      } catch (IOException e) {
        result = "is closed or unreachable: " + e.getMessage();
      }
    }
    return result;
  }
}
