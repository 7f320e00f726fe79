package org.consulkv.cli.acl;

import java.io.IOException;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul acl translate-rules`.
public final class TranslateRules extends ClientCommand {
  private final Translator translator;

  /// Converts the text of rules.
  @FunctionalInterface
  public interface Translator {
    String translate(String rules) throws IOException;
  }

  public TranslateRules(Translator translator) {
    super(RequestScope.DATACENTER, "Error translating rules");
    this.translator = translator;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul acl translate-rules [options] RULES",
        "Rewrites legacy rules (before Consul 1.4) in the current syntax",
        """
        RULES is the text itself, @FILE, or - for standard input. The command prints the
        result and contacts no agent, so the common options have no effect.
        """,
        "consul acl translate-rules @legacy.hcl");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty()) {
      return terminal.fail("Error! Missing TRANSLATE argument");
    }
    String rules = InputFiles.textOf(arguments.getFirst(), terminal);
    try {
      terminal.printData(translator.translate(rules));
    } catch (IOException e) {
      return terminal.fail(failure() + ": " + e.getMessage());
    }
    return ExitCode.OK;
  }
}
