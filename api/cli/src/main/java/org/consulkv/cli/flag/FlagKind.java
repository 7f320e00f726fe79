package org.consulkv.cli.flag;

/// The type of a flag's value. Consul's help distinguishes flags with a default from optional ones,
/// which have none.
public enum FlagKind {
  SWITCH(""),
  STRING("string"),
  INT("int"),
  UINT("uint"),
  DURATION("duration"),
  /// An optional string.
  VALUE("value"),
  /// A string that may be given several times.
  LIST("value"),
  OPTIONAL_SWITCH(""),
  OPTIONAL_INT("value"),
  OPTIONAL_UINT("value"),
  OPTIONAL_DURATION("value");

  private final String valueName;

  FlagKind(String valueName) {
    this.valueName = valueName;
  }

  String valueName() {
    return valueName;
  }

  /// Whether the flag may be given without a value.
  boolean isSwitch() {
    return this == SWITCH || this == OPTIONAL_SWITCH;
  }
}
