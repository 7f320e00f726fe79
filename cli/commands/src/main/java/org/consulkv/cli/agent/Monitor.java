package org.consulkv.cli.agent;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// `consul monitor`.
public final class Monitor extends OneAgentCommand {
  private static final int BUFFER_BYTES = 16 * 1024;

  private final Flag logJson = flags.toggle("log-json", "Formats the log as JSON lines");
  private final Flag logLevel =
      flags
          .string("log-level", "LEVEL", "Lowest level to print: trace, debug, info, warn or error")
          .byDefault("INFO");
  private final OutputFormat format = outputFormat();

  public Monitor() {
    super(RequestScope.AGENT, "Error starting monitor");
    acceptAnyAgent();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul monitor [options]",
        "Streams the agent's log",
        """
        The level is independent of the agent's own log_level. The command runs until
        you interrupt it or the agent closes the connection.
        """,
        "consul monitor -log-level=debug");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Request request = client.get("/v1/agent/monitor").param("loglevel", logLevel.text());
    request.paramIf(isJson(), "logjson", "true");
    try (InterruptHandler _ = InterruptHandler.exitsWith(ExitCode.OK)) {
      String token;
      do { // the agent ends the stream of a token that was deleted
        token = client.token();
        try (Response response = request.sendOk()) {
          copy(response.body(), terminal);
        }
      } while (!client.token().equals(token));
    }
    terminal.print("");
    terminal.print("The agent closed the log stream. It has probably stopped.");
    return ExitCode.OK;
  }

  private void copy(InputStream messages, Terminal terminal) {
    byte[] buffer = new byte[BUFFER_BYTES];
    var line = new ByteArrayOutputStream();
    for (int count = read(messages, buffer); count >= 0; count = read(messages, buffer)) {
      for (int i = 0; i < count; i++) {
        if (buffer[i] == '\n') {
          print(line, terminal);
        } else {
          line.write(buffer[i]);
        }
      }
    }
    if (line.size() > 0) {
      print(line, terminal);
    }
  }

  private void print(ByteArrayOutputStream line, Terminal terminal) {
    if (isJson()) {
      terminal.printData(line.toByteArray());
    } else {
      terminal.printText(line.toString(StandardCharsets.UTF_8));
    }
    line.reset();
  }

  /// An agent that is killed ends the stream without its last chunk.
  private static int read(InputStream messages, byte[] buffer) {
    try {
      return messages.read(buffer, 0, buffer.length);
    } catch (EOFException _) {
      return -1;
    } catch (IOException e) {
      throw new CommandError("Lost the connection to the agent: " + e.getMessage());
    }
  }

  private boolean isJson() {
    return format.isJson() || logJson.isOn();
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.kind() == FailureKind.BAD_REQUEST
        ? List.of("The levels are trace, debug, info, warn and error.")
        : List.of();
  }
}
