package org.consulkv.base.check;

/// The reason of the maintenance mode in which `consul services run` restarts its program for a
/// change of configuration. Only that command ends this maintenance, so it must not hide the
/// failure of the check `service:ID`, which shows that the command itself has died.
///
/// The agent that gets this reason gives the check of the maintenance mode the type `restart`. One
/// of HashiCorp Consul does not, so the command line cannot rely on that type.
public final class RestartReason {
  public static final String TEXT = "Restarting for a change of configuration";

  private RestartReason() {}

  public static boolean matches(String reason) {
    return reason.equals(TEXT);
  }
}
