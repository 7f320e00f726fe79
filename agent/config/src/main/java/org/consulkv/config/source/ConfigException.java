package org.consulkv.config.source;

import java.util.List;
import org.consulkv.base.text.ErrorList;

/// An invalid configuration. The message is shown to the operator as it is.
public final class ConfigException extends RuntimeException {
  private final List<String> keys;
  private final List<String> hints;

  public ConfigException(String message) {
    this(message, List.of(), List.of());
  }

  private ConfigException(String message, List<String> keys, List<String> hints) {
    super(message);
    this.keys = keys;
    this.hints = hints;
  }

  /// An error that names a key which has an option on the command line.
  public static ConfigException about(String key, String message) {
    return new ConfigException(message, List.of(key), List.of());
  }

  /// An error about a setting that only servers have.
  public static ConfigException onlyForServers(String setting) {
    return new ConfigException("'" + setting + "' requires 'server = true'")
        .withHint("Add -server, or remove that setting.");
  }

  /// An error in the syntax, the keys or the types of one source.
  static ConfigException unparsable(String source, String problem) {
    return unparsable(source, problem, List.of());
  }

  static ConfigException unparsable(String source, String problem, List<String> hints) {
    return new ConfigException("failed to parse " + source + ": " + problem, List.of(), hints);
  }

  /// Several errors of one source, formatted like Consul's.
  static ConfigException of(String source, List<String> errors) {
    return unparsable(source, ErrorList.text(errors.size(), errors));
  }

  /// Returns this error with a next step.
  public ConfigException withHint(String hint) {
    return new ConfigException(String.valueOf(getMessage()), keys, List.of(hint));
  }

  /// The keys that the error is [#about].
  public List<String> keys() {
    return keys;
  }

  /// The next steps, which the command line prints after the message.
  public List<String> hints() {
    return hints;
  }
}
