package org.consulkv.interop.snapshot;

/// The types of records in the `state.bin` of Consul; see `tests/conformance/snapshots/README.md`.
enum RecordType {
  REGISTER(0, "Register"),
  KEY(2, "KVS"),
  SESSION(3, "Session"),
  TOMBSTONE(5, "Tombstone"),
  COORDINATES(6, "CoordinateBatchUpdate"),
  QUERY(7, "PreparedQuery"),
  AUTOPILOT(9, "Autopilot"),
  INTENTION(12, "Intention"),
  CA_ROOT(13, "ConnectCA"),
  CA_PROVIDER(14, "ConnectCAProviderState"),
  CA_CONFIG(15, "ConnectCAConfig"),
  INDEX(16, "Index"),
  TOKEN(17, "ACLToken"),
  POLICY(19, "ACLPolicy"),
  CONFIG_ENTRY(22, "ConfigEntry"),
  ROLE(23, "ACLRole"),
  BINDING_RULE(25, "ACLBindingRule"),
  AUTH_METHOD(27, "ACLAuthMethod"),
  CHUNKS(29, "ChunkingState"),
  FEDERATION(30, "FederationState"),
  METADATA(31, "SystemMetadata"),
  UNKNOWN(-1, "Unknown");

  private static final RecordType[] ALL = values();

  final int number;
  private final String label;

  RecordType(int number, String label) {
    this.number = number;
    this.label = label;
  }

  boolean controlsAccess() {
    return switch (this) {
      case INTENTION, TOKEN, POLICY, ROLE, BINDING_RULE, AUTH_METHOD -> true;
      default -> false;
    };
  }

  static RecordType of(int number) {
    for (RecordType type : ALL) {
      if (type.number == number) {
        return type;
      }
    }
    return UNKNOWN;
  }

  /// The name in the output of `consul snapshot inspect`.
  static String label(int number) {
    RecordType type = of(number);
    return type == UNKNOWN ? "Unknown(" + number + ")" : type.label;
  }
}
