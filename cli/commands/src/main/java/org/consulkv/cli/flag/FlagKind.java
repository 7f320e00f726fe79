package org.consulkv.cli.flag;

/// The type of a flag's value.
public enum FlagKind {
  SWITCH("BOOL"),
  STRING("TEXT"),
  INT("N"),
  UINT("N"),
  DURATION("DURATION"),
  /// A string that may be given several times.
  LIST("TEXT"),
  /// A switch for which `false` differs from omitting it.
  OPTIONAL_SWITCH("BOOL"),
  /// A duration whose parse errors include the reason.
  OPTIONAL_DURATION("DURATION");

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
