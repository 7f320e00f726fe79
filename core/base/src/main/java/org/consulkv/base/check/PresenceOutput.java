package org.consulkv.base.check;

/// The output of a TTL check that is critical only because its presence request has closed (ADR
/// 0840). Such a failure affects discovery alone. A closed connection does not prove that the
/// client has stopped, so it ends no session, and removes no service or key, before the TTL has
/// expired and replaced this output.
///
/// Servers recognize the text when they apply the log, so it must never change.
public final class PresenceOutput {
  public static final String LOST = "Presence lost: the client closed its connection";

  private PresenceOutput() {}

  public static boolean matches(String output) {
    return output.equals(LOST);
  }
}
