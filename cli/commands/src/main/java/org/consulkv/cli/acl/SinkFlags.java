package org.consulkv.cli.acl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.command.SecretFile;
import org.consulkv.cli.command.TokenSink;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.json.JsonObject;

/// The options `-token-sink-file` and `-replace` of a command that issues a token.
final class SinkFlags {
  private final Flag sink;
  private final SecretFile sinkFile;

  SinkFlags(FlagSet flags) {
    sink =
        flags.string(
            "token-sink-file", "FILE", "Saves the secret in this file instead of printing it");
    sinkFile = new SecretFile(flags, "the -token-sink-file");
  }

  /// Must be called before the token is created.
  void requireUsable() {
    if (sink.isSet()) {
      sinkFile.requireUsable(Path.of(sink.text()));
    } else if (sinkFile.mayBeReplaced()) {
      throw new CommandError("Error! -replace needs -token-sink-file");
    }
  }

  /// Saves the secret, and returns the token as it is to be printed.
  JsonObject save(JsonObject token) {
    String id = ShellWords.quote(AclKind.TOKEN.id(token));
    return save(token, "To see it, run: consul acl token read -id=" + id);
  }

  /// @param recovery the hint if the file cannot be written
  JsonObject save(JsonObject token, String recovery) {
    if (sink.text().isEmpty()) {
      return token;
    }
    try {
      Path file = Path.of(sink.text());
      if (sinkFile.isProtected(file)) {
        throw new IOException("another program has written " + file + " meanwhile");
      }
      TokenSink.write(file, token.text("SecretID"));
    } catch (IOException e) {
      throw new CommandError(
          "The token was created, but its secret was not saved: " + FileErrors.describe(e),
          List.of(recovery));
    }
    return token.put("SecretID", "<hidden>");
  }
}
