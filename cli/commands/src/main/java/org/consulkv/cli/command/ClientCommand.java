package org.consulkv.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// A command that sends requests to an agent.
public abstract class ClientCommand extends Command {
  /// Matches the usage of the commands that delete or restore.
  private static final String DESTRUCTIVE =
      "consul ([a-z-]+ )*(delete|deregister|follow|force-leave|import|logout|purge|remove-peer"
          + "|restore|rollback|switch|sync|unbind)( .*)?";

  private final ClientFlags clientFlags;
  private final List<Client> otherClients = new ArrayList<>();
  private String failure;
  private boolean isAnnounced;

  /// @param scope selects the common flags that the command accepts
  /// @param failure the start of the message if a request fails, such as "Error leaving"
  protected ClientCommand(RequestScope scope, String failure) {
    this.failure = failure;
    clientFlags = ClientFlags.declare(flags, scope);
  }

  /// Replaces the start of the message, once the command knows what it acts on.
  protected final void failAs(String start) {
    failure = start;
  }

  protected final String failure() {
    return failure;
  }

  /// Runs the command. Errors of the client may be thrown.
  protected abstract int run(List<String> arguments, Client client, Terminal terminal);

  /// Returns the client with which the command runs.
  protected Client addressed(Client client) {
    return client;
  }

  @Override
  protected final int run(List<String> arguments, Terminal terminal) {
    Client client;
    try {
      client = new Client(clientFlags.config(terminal));
    } catch (ClientError e) {
      return terminal.fail("Error connecting to Consul agent: " + e.text());
    }
    Advice.install(client, clientFlags.options(), terminal, failed -> onRejection(failed, client));
    clientFlags.warnAboutIgnoredToken(terminal);
    if (clientFlags.context() != null) {
      ContextStore.warnIfExposed(terminal);
      if (describe().usage().matches(DESTRUCTIVE)) {
        announceContext(terminal);
      }
    }
    int status;
    client.startReuse();
    try {
      flags.given().stream()
          .map(FlagSet.Given::flag)
          .filter(Flag::needsExtension)
          .findFirst()
          .ifPresent(flag -> client.requireExtension("-" + flag.name()));
      status = run(arguments, addressed(client), terminal);
      recordUse(client);
      noteHiddenResults(client, terminal);
    } catch (ClientError e) {
      return terminal.fail(failure() + ": " + e.text());
    } catch (CommandError e) {
      status = terminal.fail(e);
    } finally {
      client.stopReuse();
      for (Client other : otherClients) {
        other.stopReuse();
      }
    }
    // A command that fails before it has called the agent was usually written wrongly.
    if (status == ExitCode.FAILED
        && !client.usage().anyAttempt()
        && !terminal.hasAdvised()
        && !hasMisplacedOptions()) {
      describe().examples().stream().limit(2).forEach(it -> terminal.hint("Example: " + it));
    }
    return status;
  }

  private List<String> onRejection(ClientError failed, Client client) {
    Flag filter = flags.find("filter");
    if (failed.isInvalid() && filter != null && !filter.text().isEmpty()) {
      return List.of(
          "A filter compares a field with a value, as in -filter='Node == \"web-1\"' or"
              + " -filter='Key contains \"db\"'.");
    }
    return nextSteps(failed, client.forHints());
  }

  /// Returns the hints for a request that the agent has rejected for its content. They follow from
  /// the kind of the failure and from what the command has sent, never from the agent's text.
  ///
  /// @param lookups can be used to find the cause
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return List.of();
  }

  /// Says once if access control has hidden results. A command that runs until it is interrupted
  /// calls this itself.
  protected final void noteHiddenResults(Client client, Terminal terminal) {
    Advice.onHiddenResults(client, clientFlags.options()).forEach(terminal::hint);
  }

  /// Returns a client for the flags that were parsed, without running the command.
  public final Client client(Terminal terminal) {
    return new Client(clientFlags.config(terminal));
  }

  /// Returns a client for a context. No flag and none of Consul's variables apply to it.
  ///
  /// @throws ClientError if there is no such context, or its files cannot be read
  protected final Client clientOf(String contextName, Terminal terminal) {
    ClientFlags unset = ClientFlags.declare(new FlagSet(), RequestScope.AGENT);
    var client = new Client(unset.config(ContextStore.read(terminal).get(contextName), terminal));
    Advice.install(client, unset.options(), terminal, failed -> onRejection(failed, client));
    client.startReuse();
    otherClients.add(client);
    return client;
  }

  /// Names the command's context on a terminal, if it has one, and only once. A command that
  /// deletes or restores calls this, unless [its name][#DESTRUCTIVE] says so.
  protected final void announceContext(Terminal terminal) {
    Context context = clientFlags.context();
    if (context != null && terminal.isScreen() && !isAnnounced) {
      isAnnounced = true;
      terminal.error("Using " + context);
    }
  }

  /// Returns the environment for a program that the command runs.
  protected final Map<String, String> childEnvironment(Terminal terminal) {
    return clientFlags.childEnvironment(terminal);
  }

  /// @throws ClientError if the command's token must not be sent to this second address
  protected final void requireTokenMayGoTo(String address, Terminal terminal) {
    clientFlags.requireTokenMayGoTo(address, terminal);
  }

  /// Marks the flags as unused that applied to no request so far. These include a flag whose query
  /// parameter of the same name the agent has ignored.
  protected final void recordUse(Client client) {
    clientFlags.recordUse(client.usage());
    for (FlagSet.Given given : flags.given()) {
      if (client.usage().isIgnored(given.flag().name())) {
        given.flag().setUsed(false);
      }
    }
  }
}
