package org.consulkv.cli.flag;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;

/// A flag with the values from the command line.
///
/// Threading: confined to one thread.
public final class Flag {
  private final String name;
  private final FlagKind kind;
  private final String defaultValue;
  private final String description;
  private final List<String> values = new ArrayList<>(1);
  private String help;
  private boolean hidden;
  private boolean common;

  Flag(String name, FlagKind kind, String defaultValue, String description) {
    this.name = name;
    this.kind = kind;
    this.defaultValue = defaultValue;
    this.description = description;
    help = description;
  }

  public String name() {
    return name;
  }

  FlagKind kind() {
    return kind;
  }

  String defaultValue() {
    return defaultValue;
  }

  /// One paragraph about the flag. A word in backquotes is the name of its value in the help.
  String description() {
    return description;
  }

  /// Replaces the description in `-help`. The error about an invalid flag keeps the original one,
  /// which matches the reference release.
  public void setHelp(String text) {
    help = text;
  }

  String help() {
    return help;
  }

  /// Removes the flag from the help, which matches the reference release. It is still accepted.
  @CheckReturnValue
  public Flag hide() {
    hidden = true;
    return this;
  }

  boolean isHidden() {
    return hidden;
  }

  /// Marks a flag that all commands share. The help lists those separately.
  Flag markCommon() {
    common = true;
    return this;
  }

  boolean isCommon() {
    return common;
  }

  public boolean isSet() {
    return !values.isEmpty();
  }

  public boolean isOn() {
    return isSet() ? GoValues.isTrue(text()) : GoValues.isTrue(defaultValue);
  }

  /// Returns the last value from the command line, or the default.
  public String text() {
    return isSet() ? values.get(values.size() - 1) : defaultValue;
  }

  /// Returns all values from the command line, in order.
  public List<String> all() {
    return Collections.unmodifiableList(values);
  }

  public long number() {
    String text = text();
    return text.isEmpty()
        ? 0
        : GoValues.parseNumber(text, kind == FlagKind.UINT || kind == FlagKind.OPTIONAL_UINT);
  }

  public Duration duration() {
    String text = text();
    return text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
  }

  /// Adds a value from the command line.
  void accept(String value) throws FlagError {
    String error = error(value);
    if (!error.isEmpty()) {
      String start = kind == FlagKind.SWITCH ? "invalid boolean value " : "invalid value ";
      String middle = kind == FlagKind.SWITCH ? " for -" : " for flag -";
      throw new FlagError(start + Quoting.go(value) + middle + name + ": " + error);
    }
    values.add(value);
  }

  private String error(String value) {
    return switch (kind) {
      case SWITCH, OPTIONAL_SWITCH -> GoValues.isBoolean(value) ? "" : "parse error";
      case INT, OPTIONAL_INT -> GoValues.numberError(value, false);
      case UINT, OPTIONAL_UINT -> GoValues.numberError(value, true);
      case DURATION -> durationError(value).isEmpty() ? "" : "parse error";
      case OPTIONAL_DURATION -> durationError(value);
      case STRING, VALUE, LIST -> "";
    };
  }

  private static String durationError(String value) {
    try {
      Duration _ = GoDuration.parse(value);
      return "";
    } catch (IllegalArgumentException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
