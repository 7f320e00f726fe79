package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;

/// The options without which a sync or a rollback destroys nothing that its caller has not named.
final class LossFlags {
  private final Flag all;
  private final Flag breakLocks;

  LossFlags(FlagSet flags) {
    all = flags.toggle("all", "Confirms that an empty prefix, or /, stands for all keys");
    breakLocks =
        flags.toggle("break-locks", "Takes locks and semaphores from their holders, if need be");
  }

  boolean breaksLocks() {
    return breakLocks.isOn();
  }

  /// @param destroys whether the command may delete any key with the prefix
  /// @throws CommandError if the prefix and `-all` disagree; an unset variable names nothing
  void requireNamed(String prefix, boolean destroys) {
    if (all.isOn() && !prefix.isEmpty()) {
      throw new CommandError("Error! -all stands for all keys, so it excludes a name other than /");
    } else if (destroys && prefix.isEmpty() && !all.isOn()) {
      throw new CommandError(
          "Error! The prefix is empty, so this could delete any key. Nothing was changed. Name a"
              + " prefix, or add -all.");
    }
  }

  /// @param alternative how to leave the locked key alone
  static List<String> nextSteps(ClientError failed, String alternative) {
    return failed.kind() == FailureKind.LOCKED
        ? List.of(alternative + ", or add -break-locks to take the lock from its holder.")
        : List.of();
  }
}
