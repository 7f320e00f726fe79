package org.consulkv.cli.services;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.CommandError;
import org.consulkv.process.Signal;
import org.consulkv.supervisor.Configuration;
import org.consulkv.supervisor.Validation;
import org.jspecify.annotations.Nullable;

/// The options with which `consul services run` keeps a folder of keys as files for its program.
final class ConfigurationFlags {
  private static final String RESTART = "restart";

  private final Flag config;
  private final Flag mode;
  private final Flag validate;
  private final Flag validateTimeout;
  private final Flag reload;
  private final Flag bake;
  private final Flag takeTurns;

  ConfigurationFlags(FlagSet flags) {
    config =
        flags.string("config", "PREFIX:DIR", "Keeps the keys of a folder as files for PROGRAM");
    mode =
        flags
            .string("config-mode", "MODE", "Permissions of the files of -config")
            .byDefault(AtomicDirectory.PRIVATE);
    validate =
        flags.string(
            "validate", "COMMAND", "Shell command that must accept new files; {} is their folder");
    validateTimeout = flags.duration("validate-timeout", "30s", "Time limit of -validate");
    reload =
        flags
            .string(
                "reload", "SIGNAL", "Signal for PROGRAM after a change, such as HUP, or restart")
            .byDefault(RESTART);
    bake = flags.duration("bake", "30s", "Time for which earlier waves must pass with a change");
    takeTurns = flags.toggleOnByDefault("take-turns", "Loads a change in waves; if false, at once");
  }

  /// Returns empty without `-config`.
  ///
  /// @param environment that of the validating command
  Optional<Configuration.Options> options(Map<String, String> environment) {
    if (!config.isSet()) {
      for (Flag flag : List.of(mode, validate, validateTimeout, reload, bake, takeTurns)) {
        if (flag.isSet()) {
          throw new CommandError("-" + flag.name() + " requires -config=PREFIX:DIR");
        }
      }
      return Optional.empty();
    }
    int colon = config.text().lastIndexOf(':');
    if (colon <= 0 || colon == config.text().length() - 1) {
      throw new CommandError("-config must be PREFIX:DIR, such as config/web/:/run/web");
    } else if (bake.duration().isNegative()) {
      throw new CommandError("-bake must not be negative");
    }
    return Optional.of(
        new Configuration.Options(
            FolderWatch.folder(config.text().substring(0, colon).replaceFirst("^/", "")),
            Path.of(config.text().substring(colon + 1)),
            AtomicDirectory.parseMode(mode.name(), mode.text()),
            validation(environment),
            reloadSignal(),
            bake.duration(),
            takeTurns.isOn()));
  }

  private @Nullable Validation validation(Map<String, String> environment) {
    if (!validate.isSet()) {
      if (validateTimeout.isSet()) {
        throw new CommandError("-validate-timeout requires -validate");
      }
      return null;
    } else if (!validate.text().contains("{}")) {
      // It would judge the files that are running.
      throw new CommandError(
          "-validate must have {} for the folder of the new files, as in 'nginx -t -c"
              + " {}/nginx.conf'");
    } else if (!validateTimeout.duration().isPositive()) {
      throw new CommandError("-validate-timeout must be positive");
    }
    return new Validation(validate.text(), validateTimeout.duration(), environment);
  }

  private @Nullable Signal reloadSignal() {
    if (reload.text().equals(RESTART)) {
      return null;
    }
    return Signal.parse(reload.text())
        .orElseThrow(() ->
            new CommandError(
                "-reload must be restart, or a signal such as HUP, not "
                    + Quoting.go(reload.text())));
  }
}
