package org.consulkv.cli.keyring;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul keygen`.
public final class Keygen extends Command {
  private static final int KEY_BYTES = 32;

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul keygen",
        "Prints a random key for gossip encryption",
        """
        The key has 32 bytes and is printed in Base64. Use it for "consul agent
        -encrypt" or "consul keyring -install".
        """,
        "consul keygen");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    terminal.print(Base64.getEncoder().encodeToString(key));
    return ExitCode.OK;
  }
}
