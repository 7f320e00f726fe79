package org.consulkv.cli.completion;

import org.consulkv.cli.command.Command;
import org.jspecify.annotations.Nullable;

/// The commands of this package, by name.
public final class CompletionCommands {
  private CompletionCommands() {}

  public static @Nullable Command find(String name) {
    return switch (name) {
      case "completion bash" -> new CompletionScript(Shell.BASH);
      case "completion zsh" -> new CompletionScript(Shell.ZSH);
      case "completion install" -> new CompletionInstall(true);
      case "completion uninstall" -> new CompletionInstall(false);
      default -> null;
    };
  }
}
