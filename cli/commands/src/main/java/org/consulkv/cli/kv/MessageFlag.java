package org.consulkv.cli.kv;

import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;

/// `-message`, which is sent as the parameter of that name.
final class MessageFlag {
  private MessageFlag() {}

  static Flag declare(FlagSet flags) {
    return flags.extension("message", "TEXT", "Reason for the change, which the history keeps");
  }
}
