package org.consulkv.config.source;

import java.util.List;

/// An invalid configuration. The message is shown to the operator as it is.
public final class ConfigException extends RuntimeException {
  private final boolean unparsable;

  public ConfigException(String message) {
    this(message, false);
  }

  private ConfigException(String message, boolean unparsable) {
    super(message);
    this.unparsable = unparsable;
  }

  /// An error in the syntax, the keys or the types of one source.
  static ConfigException unparsable(String source, String problem) {
    return new ConfigException("failed to parse " + source + ": " + problem, true);
  }

  /// Several errors of one source, formatted like Consul's.
  static ConfigException of(String source, List<String> errors) {
    StringBuilder text = new StringBuilder();
    text.append(errors.size()).append(errors.size() == 1 ? " error" : " errors");
    text.append(" occurred:");
    errors.forEach(error -> text.append("\n\t* ").append(error));
    return unparsable(source, text.append("\n\n").toString());
  }

  /// Whether one source cannot be parsed, as opposed to an error in the merged settings.
  public boolean isUnparsable() {
    return unparsable;
  }
}
