package org.consulkv.cli.command;

/// Sets the exit status for an interrupt (Ctrl-C, SIGTERM) while a command runs that only an
/// interrupt ends.
///
/// Threading: the shutdown hook runs on its own thread.
public final class InterruptExitCode implements AutoCloseable {
  private final Thread hook;

  private InterruptExitCode(Thread hook) {
    this.hook = hook;
  }

  /// Makes an interrupt end the program with this status until the returned object is closed.
  public static InterruptExitCode exitsWith(int status) {
    Thread hook = new Thread(() -> Runtime.getRuntime().halt(status), "interrupt");
    Runtime.getRuntime().addShutdownHook(hook);
    return new InterruptExitCode(hook);
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process was interrupted, and the hook sets the status.
    }
  }
}
