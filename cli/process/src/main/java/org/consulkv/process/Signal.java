package org.consulkv.process;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.process.CLibrary;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// A signal of the operating system.
public record Signal(int number) {
  static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

  static final Signal HUP = new Signal(1);
  public static final Signal INT = new Signal(2);
  static final Signal QUIT = new Signal(3);
  public static final Signal TERM = new Signal(15);

  /// The names in the order of their numbers, from 1: those of Linux, or of macOS and the BSDs.
  private static final List<String> NAMES =
      List.of(
          (LINUX
                  ? "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT"
                      + " CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                  : "HUP INT QUIT ILL TRAP ABRT EMT FPE KILL BUS SEGV SYS PIPE ALRM TERM URG STOP"
                      + " TSTP CONT CHLD TTIN TTOU IO XCPU XFSZ VTALRM PROF WINCH INFO USR1 USR2")
              .split(" ", -1));

  /// The others report a fault or an event of this very process, or suspend the whole job.
  private static final String RELAYED =
      "HUP INT QUIT ABRT USR1 USR2 ALRM TERM CONT URG XCPU VTALRM PROF WINCH IO PWR INFO";

  private static final int FIRST_REAL_TIME = 34;
  private static final int LAST = LINUX ? 64 : NAMES.size();

  /// The JDK interrupts blocked reads with this real-time signal.
  private static final int OF_THE_JDK = 62;

  /// Prepares the native calls that catch and send signals, so that the first one does not wait.
  public static void prepareInBackground() {
    Thread.ofPlatform().name("native calls").daemon().start(Signal::prepare);
  }

  private static void prepare() {
    CLibrary.prepare();
    // Starting the program comes next, and would wait for the JDK's first search for a logger.
    var _ = System.getLogger(ProcessBuilder.class.getName());
  }

  /// Gives the real-time signals a handler without effect. The launcher ignores them, which
  /// programs would inherit. Does nothing in a Java process that merely calls a command.
  public static void resetRealTimeForPrograms() {
    if (System.getProperty("consul.launcher") == null) {
      return;
    }
    for (Signal signal : relayed()) {
      if (signal.number >= FIRST_REAL_TIME) {
        CLibrary.call("signal", signal.number, CLibrary.find("getpid"));
      }
    }
  }

  /// Parses a number, or a name such as `QUIT` or `SIGQUIT` in any case.
  public static Optional<Signal> parse(String text) {
    int number =
        text.matches("[0-9]{1,2}")
            ? Integer.parseInt(text)
            : NAMES.stream().map(Ascii::lower).toList().indexOf(withoutPrefix(text)) + 1;
    return number >= 1 && number <= LAST ? Optional.of(new Signal(number)) : Optional.empty();
  }

  private static String withoutPrefix(String name) {
    return Ascii.lower(name).replaceFirst("^sig", "");
  }

  /// Returns the signals that a command takes on behalf of its program.
  static List<Signal> relayed() {
    return IntStream.concat(
            Stream.of(RELAYED.split(" ", -1)).mapToInt(name -> NAMES.indexOf(name) + 1),
            IntStream.rangeClosed(FIRST_REAL_TIME, LAST))
        .filter(number -> number > 0 && number != OF_THE_JDK)
        .mapToObj(Signal::new)
        .toList();
  }

  /// Written out, because linking the generated methods delays a command (ADR 0261).
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Signal signal && number == signal.number;
  }

  @Override
  public int hashCode() {
    return number;
  }

  /// Does nothing if the process has ended, or belongs to another user.
  void sendTo(ProcessHandle process) {
    if (process.isAlive()) {
      CLibrary.call("kill", (int) process.pid(), number);
    }
  }
}
