package org.consulkv.cli.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.consulkv.base.text.ErrorList;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.RawText;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.Output;
import org.jspecify.annotations.Nullable;

/// Environment variables, standard input and the two outputs of a command. Commands use it instead
/// of `System`, so that tests can replace all of them.
///
/// Control characters in text and messages are escaped here. What programs read goes through
/// [#printData] or [#printRaw].
///
/// Threading: confined to one thread. The streams may be used by other threads while the command
/// waits for them.
public final class Terminal implements Output {
  private final Map<String, String> environment;
  private final InputStream in;
  private final OutputStream out;
  private final OutputStream err;
  private final Hints hints = new Hints();
  private final @Nullable Duration progressDelay;
  private @Nullable Progress progress;
  private boolean screen;
  private volatile List<String> arguments = List.of();

  /// Creates a terminal that shows no progress.
  public Terminal(
      Map<String, String> environment, InputStream in, OutputStream out, OutputStream err) {
    this(environment, in, out, err, null);
  }

  /// @param progressDelay how long work takes before its progress is shown; null if `err` is not a
  ///   terminal
  public Terminal(
      Map<String, String> environment,
      InputStream in,
      OutputStream out,
      OutputStream err,
      @Nullable Duration progressDelay) {
    this.progressDelay = progressDelay;
    this.environment = environment;
    this.in = in;
    this.out = out;
    this.err = err;
  }

  /// Returns an environment variable, or an empty string if it is not set.
  public String environment(String name) {
    String value = environment.get(name);
    return value == null ? "" : value;
  }

  /// Returns all environment variables, for child processes.
  public Map<String, String> environment() {
    return environment;
  }

  public InputStream in() {
    return in;
  }

  public OutputStream out() {
    return out;
  }

  public OutputStream err() {
    return err;
  }

  /// Starts to report the progress of work that may take long, until the result is closed. Only one
  /// may be open at a time. Lines that are printed meanwhile appear above it.
  public Progress progress() {
    progress = Progress.start(err, progressDelay);
    return progress;
  }

  /// Declares whether standard output is a terminal, and not a pipe or file.
  public void setScreen(boolean screen) {
    this.screen = screen;
  }

  /// Declares the command's arguments and the values of its options, which messages may quote.
  void setArguments(List<String> arguments) {
    this.arguments = arguments;
  }

  public boolean isScreen() {
    return screen;
  }

  /// Prints bytes unchanged on standard output, without a line break.
  public void printRaw(byte[] bytes) {
    try {
      out.write(bytes);
      out.flush();
    } catch (IOException e) {
      throw new OutputClosed();
    }
  }

  /// Prints stored data and a line break: unchanged, unless it would control a terminal.
  public void printData(byte[] data) {
    if (screen) {
      printData(new String(data, StandardCharsets.UTF_8));
    } else {
      write(out, data);
    }
  }

  /// Returns a stream that prints each complete line like [#printData].
  public OutputStream dataLines() {
    if (!screen) {
      return out;
    }
    return new OutputStream() {
      private final ByteArrayOutputStream line = new ByteArrayOutputStream();

      @Override
      public void write(int next) {
        if (next == '\n') {
          printData(line.toByteArray());
          line.reset();
        } else {
          line.write(next);
        }
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        for (int i = 0; i < length; i++) {
          write(bytes[offset + i]);
        }
      }
    };
  }

  public void printData(String data) {
    printEscaped(harmless(data));
  }

  /// Escapes data on a terminal only, because a program may read a pipe.
  String harmless(String data) {
    return screen ? Quoting.escapeControls(data) : data;
  }

  /// Prints a line whose remaining control characters are intended.
  void printEscaped(String line) {
    write(out, RawText.encode(line));
  }

  /// Prints a listing. A line break within one of its lines is escaped.
  public void printLines(String... lines) {
    for (String line : lines) {
      print(line);
    }
  }

  /// Prints one line on standard output. A line break within it is escaped.
  @Override
  public void print(String line) {
    printEscaped(Quoting.escapeLine(line));
  }

  /// Prints text with tabs and line breaks. The caller escapes those in what users wrote.
  public void printText(String text) {
    printEscaped(Quoting.escapeControls(text));
  }

  /// Prints a line about the command's progress on standard output, if that can be written.
  @Override
  public void log(String line) {
    writeMessage(out, line);
  }

  /// Prints a line on standard error, if that can be written.
  @Override
  public void error(String line) {
    writeMessage(err, line);
    for (Supplier<List<String>> due : hints.take(line)) {
      due.get().forEach(this::hint);
    }
  }

  /// Prints the short help on standard error.
  public void usage(String shortHelp) {
    hints.markExplained();
    error(shortHelp);
  }

  /// Prints a cause or a next step on standard error, unless it was printed before.
  public void hint(String text) {
    if (hints.markPrinted(text)) {
      writeMessage(err, "Hint: " + text);
    }
  }

  /// Whether a hint or the usage was printed.
  boolean hasAdvised() {
    return hints.hasAdvised();
  }

  /// Adds hints to an [error about too many arguments][CommandError#surplus], should one follow.
  public void hintAfterSurplus(Supplier<List<String>> texts) {
    hints.attachToSurplus(texts);
  }

  /// Prints hints after the next line on standard error that quotes this error.
  ///
  /// @param error the whole message of a failure that has occurred, never a phrase
  void hintAfter(String error, Supplier<List<String>> texts) {
    hints.attach(error, texts);
  }

  /// Prints a line on standard error and returns [ExitCode#FAILED].
  public int fail(String line) {
    error(line);
    return ExitCode.FAILED;
  }

  /// Prints an error and its hints, and returns [ExitCode#FAILED].
  public int fail(CommandError error) {
    error(error.text());
    switch (error.subject()) {
      case SURPLUS -> hints.afterSurplus().forEach(due -> due.get().forEach(this::hint));
      case FILE_CONTENT -> hints.markExplained();
      case OTHER -> {}
    }
    error.hints().forEach(this::hint);
    return ExitCode.FAILED;
  }

  /// Unlike a result, a message is not the purpose of a command. A full disk or a closed pipe must
  /// not end heartbeats, or keep a lock from being released.
  private void writeMessage(OutputStream stream, String line) {
    try {
      write(stream, RawText.encode(Quoting.escapeControls(withQuotesOnOneLine(line))));
    } catch (OutputClosed _) {
      // There is no other place to report it.
    }
  }

  /// A message may have several lines, but the agent's error or an argument in it starts none,
  /// except for the items of a list of errors.
  private String withQuotesOnOneLine(String message) {
    String text = message;
    for (List<String> quotes : List.of(hints.waitingErrors(), arguments)) {
      for (String quote : quotes) {
        if (quote.contains("\n") && !quote.isBlank()) {
          text = text.replace(quote, ErrorList.escapeItems(quote));
        }
      }
    }
    return text;
  }

  private void write(OutputStream stream, byte[] line) {
    byte[] bytes = new byte[line.length + 1];
    System.arraycopy(line, 0, bytes, 0, line.length);
    bytes[line.length] = '\n';
    try {
      if (progress == null) {
        stream.write(bytes);
        stream.flush();
      } else {
        progress.writeAbove(stream, bytes);
      }
    } catch (IOException e) {
      throw new OutputClosed();
    }
  }
}
