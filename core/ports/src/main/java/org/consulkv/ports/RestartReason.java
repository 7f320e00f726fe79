package org.consulkv.ports;

/// The reason of the maintenance mode in which `consul services run` restarts its program for a
/// change of configuration. Only that command ends this maintenance, so it must not hide the
/// failure of the check `service:ID`, which shows that the command itself has died.
///
/// Servers recognize the text when they apply the log, so it must never change.
public final class RestartReason {
  public static final String TEXT = "Restarting for a change of configuration";

  private RestartReason() {}
}
