package org.consulkv.cli.command;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A line on standard error that shows the progress of long work, such as `Uploading: 120 of 400 MB
/// (30 %), 12s`. It is rewritten in place, and erased at the end. See [Terminal#progress].
///
/// Threading: guarded by its own lock; a thread of its own refreshes the line.
public final class Progress implements AutoCloseable {
  /// The total of a step that does not know it.
  public static final long UNKNOWN = -1;

  private static final long REFRESH_MILLIS = 250;

  /// Smaller amounts are shown in kB.
  private static final long MIN_BYTES_IN_MB = 10 << 20;

  private final OutputStream err;
  private final long startNanos = System.nanoTime();

  /// Null if nothing is shown.
  private @Nullable Duration delay;

  private String step = "";
  private String nextStep = "";
  private Unit unit = Unit.NONE;
  private long done;
  private long total;
  private String shown = "";

  /// The unit in which a step counts its work.
  public enum Unit {
    NONE,
    KEYS,
    BYTES
  }

  private Progress(OutputStream err, @Nullable Duration delay) {
    this.err = err;
    this.delay = delay;
  }

  /// @param delay until the line appears; null for never
  static Progress start(OutputStream err, @Nullable Duration delay) {
    var progress = new Progress(err, delay);
    if (delay != null) {
      var refresher = new Thread(progress::refreshUntilClosed, "progress");
      refresher.setDaemon(true);
      refresher.start();
    }
    return progress;
  }

  /// Begins a step that shows only the time.
  public void step(String name) {
    step(name, Unit.NONE, UNKNOWN);
  }

  /// Begins a step whose work is counted by [#add].
  public synchronized void step(String name, Unit counted, long expected) {
    step = name;
    nextStep = "";
    unit = counted;
    done = 0;
    total = expected;
    refresh();
  }

  /// Names the step that begins when the present one has reached its total.
  public synchronized void then(String name) {
    nextStep = name;
  }

  public synchronized void add(long amount) {
    done += amount;
    if (done == total) {
      refresh();
      if (!nextStep.isEmpty()) {
        step(nextStep);
      }
    }
  }

  /// Begins a step that counts the bytes that are read from the returned stream.
  public InputStream reading(String name, InputStream source, long totalBytes) {
    step(name, Unit.BYTES, totalBytes);
    return new FilterInputStream(source) {
      @Override
      public int read() throws IOException {
        int next = in.read();
        add(next < 0 ? 0 : 1);
        return next;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        add(Math.max(0, count));
        return count;
      }
    };
  }

  /// Writes other output, which may go to the same terminal, above the line.
  synchronized void writeAbove(OutputStream stream, byte[] lines) throws IOException {
    String line = shown;
    show("");
    stream.write(lines);
    stream.flush();
    show(line);
  }

  @Override
  public synchronized void close() {
    show("");
    delay = null;
    notifyAll();
  }

  private synchronized void refreshUntilClosed() {
    try {
      while (delay != null) {
        wait(REFRESH_MILLIS);
        refresh();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void refresh() {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    if (delay != null && elapsed.compareTo(delay) >= 0 && !step.isEmpty()) {
      show(text(step, unit, done, total, elapsed));
    }
  }

  static String text(String step, Unit unit, long done, long total, Duration elapsed) {
    var text = new StringBuilder(step).append(": ");
    if (unit != Unit.NONE) {
      boolean small = Math.max(done, total) < MIN_BYTES_IN_MB;
      int shift = unit == Unit.KEYS ? 0 : small ? 10 : 20;
      text.append(done >> shift)
          .append(total > 0 ? " of " + (total >> shift) : "")
          .append(unit == Unit.KEYS ? " keys" : small ? " kB" : " MB")
          .append(total > 0 ? " (" + 100 * done / total + " %), " : ", ");
    }
    return text.append(elapsed.toSeconds()).append('s').toString();
  }

  /// Uses only carriage returns and spaces, which every terminal understands.
  private void show(String line) {
    if (line.equals(shown)) {
      return;
    }
    String erased = " ".repeat(Math.max(0, shown.length() - line.length()));
    shown = line;
    try {
      err.write(("\r" + line + erased + "\r").getBytes(StandardCharsets.UTF_8));
      err.flush();
    } catch (IOException e) {
      // The work continues if its terminal is gone.
      delay = null;
      shown = "";
    }
  }
}
