package org.consulkv.environment;

/// The version that clients see. Clients branch on it, so it names the release of Consul whose
/// behaviour this program has, 1.22. The patch number is outside of Consul's range and counts this
/// project's releases.
///
/// @see "docs/internals/adr/0052-the-version-is-1-22-100.md"
public final class Version {
  public static final String NUMBER = "1.22.100";

  /// The Serf and Consul protocol versions that this agent reports.
  public static final int PROTOCOL = 2;

  public static final int PROTOCOL_MIN = 2;
  public static final int PROTOCOL_MAX = 3;

  private Version() {}
}
