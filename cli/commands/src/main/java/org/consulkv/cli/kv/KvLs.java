package org.consulkv.cli.kv;

import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Download;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul kv ls`. It keeps only the previous name in memory.
public final class KvLs extends ClientCommand {
  private static final int PIECE_CHARS = 1 << 16;

  private final Flag depth =
      flags.extension("depth", "N", "Descends at most N levels below the prefix");
  private final Flag passing =
      flags.toggle("passing", "Lists only keys whose checks all pass").asExtension();
  private final OutputFormat format = outputFormat();

  public KvLs() {
    super(RequestScope.NAMESPACE, "Error listing keys");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv ls [options] [PREFIX]",
        "Shows the names of keys as a tree",
        """
        Folders end with a slash, and their contents are indented. No values are read.
        JSON is a list of the whole names. A prefix without keys is not an error.
        """,
        "consul kv ls app/",
        "consul kv ls -depth=1");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String prefix = KeyArgument.of(arguments);
    Request request = KvCalls.keys(client, prefix);
    request.paramIf(depth.isSet(), "depth", depth.text());
    request.paramIf(passing.isOn(), "passing", "");
    try (Response response = Download.of(KvCalls.read(request))) {
      Iterator<Object> names = KvPair.elements(response);
      if (format.printed(names, terminal)) {
        return ExitCode.OK;
      }
      if (names.hasNext()) {
        printTree(names, terminal);
      } else {
        terminal.error(
            "No " + (passing.isOn() ? "passing " : "") + "keys found under " + Quoting.go(prefix));
      }
    }
    return ExitCode.OK;
  }

  /// The names are sorted, so the contents of a folder follow each other.
  private static void printTree(Iterator<Object> names, Terminal terminal) {
    var lines = new StringJoiner("\n");
    String previous = "";
    while (names.hasNext()) {
      String name = JsonObject.textOf(names.next());
      int start = 0;
      for (int level = 0; start < name.length(); level++) {
        int slash = name.indexOf('/', start);
        int end = slash < 0 ? name.length() : slash + 1;
        if (slash < 0 || !previous.regionMatches(0, name, 0, end)) {
          if (lines.length() > PIECE_CHARS) {
            terminal.printText(lines.toString());
            lines = new StringJoiner("\n");
          }
          String part = name.substring(start, end);
          lines.add(
              "  ".repeat(level)
                  + (part.startsWith(" ") ? Quoting.go(part) : Quoting.printable(part)));
        }
        start = end;
      }
      previous = name;
    }
    terminal.printText(lines.toString());
  }
}
