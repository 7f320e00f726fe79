package org.consulkv.environment.process;

import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.environment.AgentException;

/// Handles the operating system's signals. The JDK has no public API for this. `sun.misc.Signal` is
/// called by reflection, because using it directly causes a warning that cannot be disabled.
public final class Signals {
  /// A signal, with its name in the log. By default, each of them ends a process.
  public enum Kind {
    HANGUP("HUP"),
    INTERRUPT("INT"),
    TERMINATED("TERM"),

    /// Linux never sends it, and Java itself needs SIGUSR2.
    GRACEFUL_RESTART("STKFLT"),
    USER_DEFINED_1("USR1"),
    ALARM("ALRM"),
    VIRTUAL_ALARM("VTALRM"),
    PROFILING_ALARM("PROF"),
    CPU_LIMIT("XCPU"),
    IO_POSSIBLE("IO"),
    POWER_FAILURE("PWR");

    private final String shortName;

    Kind(String shortName) {
      this.shortName = shortName;
    }
  }

  private static final int SIGHUP = 1;
  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;

  /// Added to a signal's number in the exit status of a process that it ended.
  private static final int SIGNALLED = 128;

  private Signals() {}

  /// Installs a handler for all signals, which runs on a thread of the virtual machine.
  public static void handle(Consumer<Kind> handler) {
    IgnoredSignals.restore(List.of(SIGHUP, SIGINT, SIGTERM));
    handle(EnumSet.allOf(Kind.class), handler);
  }

  /// Gives the signals that the launcher ignores a handler without effect, because the programs of
  /// a command would inherit that they are ignored.
  public static void resetForPrograms() {
    handle(EnumSet.range(Kind.USER_DEFINED_1, Kind.POWER_FAILURE), _ -> {});
  }

  /// Lets SIGINT end the process and run its shutdown hooks, even if it was started with SIGINT
  /// ignored, as scripts do with background processes.
  public static void exitOnInterrupt() {
    if (IgnoredSignals.isIgnored(SIGINT)) {
      IgnoredSignals.restore(List.of(SIGINT));
      handle(EnumSet.of(Kind.INTERRUPT), _ -> System.exit(SIGNALLED + SIGINT));
    }
  }

  private static void handle(Set<Kind> kinds, Consumer<Kind> handler) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> signalHandler = Class.forName("sun.misc.SignalHandler");
      for (Kind kind : kinds) {
        if ((kind == Kind.POWER_FAILURE || kind == Kind.GRACEFUL_RESTART)
            && !"Linux".equals(System.getProperty("os.name"))) {
          continue;
        }
        Object proxy =
            Proxy.newProxyInstance(
                Signals.class.getClassLoader(),
                new Class<?>[] {signalHandler},
                (self, method, arguments) ->
                    switch (method.getName()) {
                      case "handle" -> {
                        handler.accept(kind);
                        yield null;
                      }
                      case "equals" -> false; // the JDK compares with its two own handlers only
                      case "hashCode" -> kind.hashCode();
                      default -> kind.toString();
                    });
        signal
            .getMethod("handle", signal, signalHandler)
            .invoke(null, signal.getConstructor(String.class).newInstance(kind.shortName), proxy);
      }
    } catch (ReflectiveOperationException e) {
      throw new AgentException("this Java runtime cannot handle signals: " + e, e);
    }
  }
}
