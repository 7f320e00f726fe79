package org.consulkv.cli.secure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Context;
import org.consulkv.cli.command.ContextStore;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.net.Ascii;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// `consul secure init`.
public final class SecureInit extends Command {
  private final AgentRuntime agent;
  private final Flag server =
      flags.list("server", "IP", "Address of a server; also writes the agents' configuration");
  private final Flag balancer =
      flags.string(
          "load-balancer", "HOST", "Name or address of a load balancer in front of the servers");
  private final Flag sources =
      flags.list(
          "load-balancer-source", "CIDR", "Where the balancer connects from, if not from HOST");
  private final Flag datacenter =
      flags.string("datacenter", "NAME", "Name of the new datacenter; dc1 if omitted");
  private final Flag context =
      flags.string("context", "NAME", "Saves a context for -load-balancer; does not select it");

  public SecureInit(AgentRuntime agent) {
    this.agent = agent;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul secure init [options] DIRECTORY",
        "Creates the secrets and the configuration of a new cluster",
        """
        Writes join-server.json and join-client.json, which agents name in secure_join,
        and management.token and ca.pem for the command line. Only you can read them.
        With -server, it adds server.hcl and client.hcl: the configuration of all
        servers, with hourly snapshots, and that of all client agents.
        With -load-balancer, the servers accept HTTPS from the network, and services
        without client agents. It then adds haproxy.cfg, and cli.env for your shell.
        The balancer passes on the addresses of callers, on port 8504 of the servers.
        Creates DIRECTORY if it is missing, and fails if it has one of these files.
        Needs no agent. Run it once for a cluster.
        """,
        "consul secure init secrets",
        "consul secure init -server=10.0.0.1 -server=10.0.0.2 -server=10.0.0.3 secrets");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (arguments.size() != 1) {
      return terminal.fail("Expected one argument: the directory for the secrets");
    }
    Path directory = Path.of(arguments.getFirst());
    ClusterLayout layout = ClusterLayout.parse(server.all(), balancer.text(), sources.all());
    Map<String, String> files = layout.files(directory, Ascii.lower(datacenter.text()));
    if (context.isSet()) {
      requireNewContext(terminal);
    }
    try {
      for (String name : files.keySet()) {
        if (Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
          throw new IOException(directory.resolve(name) + " already exists");
        }
      }
      for (Path file : agent.createJoinFiles(directory, datacenter.text())) {
        terminal.print("==> Saved " + file);
      }
      for (Map.Entry<String, String> file : files.entrySet()) {
        DurableFiles.writeSecret(directory.resolve(file.getKey()), file.getValue());
        terminal.print("==> Saved " + directory.resolve(file.getKey()));
      }
      if (context.isSet()) {
        save(layout.context(context.text(), directory), terminal);
      }
      warnAboutSize(layout.servers().size(), terminal);
      return ExitCode.OK;
    } catch (IOException e) {
      return terminal.fail("Error creating the secrets: " + FileErrors.describe(e));
    }
  }

  private void requireNewContext(Terminal terminal) {
    if (balancer.text().isEmpty()) {
      throw new CommandError(
          "-context needs -load-balancer: without one, only the servers themselves reach the API");
    }
    try {
      Context.requireValidName(context.text());
      requireAbsent(context.text(), ContextStore.read(terminal));
    } catch (ClientError e) {
      throw new CommandError("Error! Nothing was created: " + e.text());
    }
  }

  private static void requireAbsent(String name, ContextStore store) {
    if (store.has(name)) {
      throw new ClientError(
          "the context " + name + " exists. Choose another name, or run \"consul context remove\"");
    }
  }

  /// A failure is only a warning: the secrets exist by now, and a second run would refuse them.
  private static void save(Context created, Terminal terminal) {
    try {
      ContextStore.update(
          terminal,
          store -> {
            requireAbsent(created.name(), store);
            store.put(created);
          });
      terminal.print("==> Saved " + created);
    } catch (ClientError e) {
      terminal.error("Warning: no context was saved, so use cli.env: " + e.text());
    }
  }

  private static void warnAboutSize(int servers, Terminal terminal) {
    if (servers == 1 || servers == 2) {
      terminal.error(
          "Warning: with fewer than three servers, the cluster fails if one of them does");
    } else if (servers > 0 && servers % 2 == 0) {
      terminal.error(
          "Warning: " + servers + " servers tolerate no more failures than " + (servers - 1));
    }
  }
}
