package org.consulkv.cli.flag;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.protocol.json.JsonObject;

/// The declaration of a flag, from which its line in the help is derived, and its values from the
/// command line.
///
/// Threading: confined to one thread.
public final class Flag {
  private final String name;
  private final FlagKind kind;
  private final String valueName;
  private final String description;
  private final String section;
  private final List<String> values = new ArrayList<>(1);
  private String defaultValue = "";
  private String variable = "";
  private boolean isExtension;
  private volatile boolean used;

  Flag(String name, FlagKind kind, String valueName, String description, String section) {
    this.name = name;
    this.kind = kind;
    this.valueName = valueName;
    this.description = description;
    this.section = section;
  }

  /// Sets the value that the flag has unless it is given.
  @CheckReturnValue
  public Flag byDefault(String value) {
    defaultValue = value;
    return this;
  }

  /// Names the environment variable that [#textOrVariable] reads.
  @CheckReturnValue
  public Flag orVariable(String name) {
    variable = name;
    return this;
  }

  /// Declares that an agent of Consul would ignore what the flag sends, and report success.
  @CheckReturnValue
  public Flag asExtension() {
    isExtension = true;
    return this;
  }

  /// Whether the command line asks for something that an agent of Consul would ignore. This does
  /// not count as a use.
  public boolean needsExtension() {
    return isExtension && differsFromDefault();
  }

  public String name() {
    return name;
  }

  FlagKind kind() {
    return kind;
  }

  /// The flag as users write it, such as `-keys` or `-session=ID`.
  public String label() {
    if (kind == FlagKind.SWITCH && !GoValues.isTrue(defaultValue)) {
      return "-" + name;
    }
    return "-" + name + "=" + valueName;
  }

  /// One line without a final period.
  public String description() {
    return description;
  }

  /// The heading under which the help lists the flag.
  public String section() {
    return section;
  }

  /// Empty if there is none.
  public String defaultValue() {
    return defaultValue;
  }

  /// The name of the environment variable; empty if there is none.
  public String variable() {
    return variable;
  }

  public boolean isRepeatable() {
    return kind == FlagKind.LIST;
  }

  /// Whether the command line has several values, of which [#text] returns only the last.
  boolean losesValues() {
    return values.size() > 1 && !isRepeatable() && !kind.isSwitch();
  }

  public boolean isSet() {
    used = true;
    return !values.isEmpty();
  }

  public boolean isOn() {
    return isSet() ? GoValues.isTrue(text()) : GoValues.isTrue(defaultValue);
  }

  /// Returns the last value from the command line, or the default.
  public String text() {
    return isSet() ? values.get(values.size() - 1) : defaultValue;
  }

  /// Returns the first that is not empty of: the last value from the command line, the environment
  /// variable, and the default.
  public String textOrVariable(Map<String, String> environment) {
    String text = isSet() && !text().isEmpty() ? text() : environment.getOrDefault(variable, "");
    return text.isEmpty() ? defaultValue : text;
  }

  /// Returns all values from the command line, in order.
  public List<String> all() {
    used = true;
    return Collections.unmodifiableList(values);
  }

  public long number() {
    String text = text();
    return text.isEmpty() ? 0 : GoValues.parseNumber(text, kind == FlagKind.UINT);
  }

  public Duration duration() {
    String text = text();
    return text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
  }

  /// Sets a field to the flag's text, if the command line has the flag.
  public void copyTo(JsonObject object, String field) {
    if (isSet()) {
      switch (kind) {
        case SWITCH, OPTIONAL_SWITCH -> object.put(field, isOn());
        case INT, UINT -> object.put(field, number());
        default -> object.put(field, text());
      }
    }
  }

  /// Records whether the command has used the flag. Reading its value counts as a use.
  public void setUsed(boolean used) {
    this.used = used;
  }

  /// Whether the command line asks for something else than the default, and the command has not
  /// used it.
  boolean isWithoutEffect() {
    return !used && differsFromDefault();
  }

  private boolean differsFromDefault() {
    if (values.isEmpty()) {
      return false;
    }
    String value = values.get(values.size() - 1);
    return kind == FlagKind.SWITCH
        ? GoValues.isTrue(value) != GoValues.isTrue(defaultValue)
        : !value.isEmpty() && !value.equals(defaultValue);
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
      case SWITCH, OPTIONAL_SWITCH ->
          GoValues.isBoolean(value) ? "" : "parse error: must be true or false";
      case INT -> GoValues.numberError(value, false);
      case UINT -> GoValues.numberError(value, true);
      case DURATION ->
          durationError(value).isEmpty() ? "" : "parse error: must be " + GoDuration.SYNTAX;
      case OPTIONAL_DURATION -> durationError(value);
      case STRING, LIST -> "";
    };
  }

  private static String durationError(String value) {
    try {
      Duration _ = GoDuration.parse(value);
      return "";
    } catch (GoDuration.FormatException e) {
      // The conformance tests compare this whole text, which precedes the help.
      return e.isAboutUnit() ? String.valueOf(e.getMessage()) : e.phrase();
    }
  }
}
