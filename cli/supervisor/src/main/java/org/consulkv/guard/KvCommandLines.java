package org.consulkv.guard;

import java.util.List;
import org.consulkv.process.ShellWords;

/// Writes the commands of `consul kv` that a message suggests.
///
/// @param options select the keys and the cluster; never a token
/// @param needsToken whether the user has given one as an option
public record KvCommandLines(List<String> options, boolean needsToken) {

  /// Says which command rolls back.
  public String rollback(String point, String key) {
    return instruction(List.of(rollbackCommand(point, key)));
  }

  String rollbackCommand(String point, String key) {
    String target = key.isEmpty() ? "-all" : ShellWords.operand(key);
    return start("rollback") + " " + point + " " + target;
  }

  /// Says to run commands that begin with a [#start].
  String instruction(List<String> commands) {
    return (needsToken ? "run with your -token:\n  " : "run:\n  ") + String.join("\n  ", commands);
  }

  String start(String subcommand) {
    return "consul kv " + subcommand + (options.isEmpty() ? "" : " " + ShellWords.join(options));
  }
}
