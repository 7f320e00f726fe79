package org.consulkv.protocol.watch;

import java.io.IOException;
import java.time.Duration;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.retry.Retries;

/// Repeats the reads of a watch, and pauses after each failure.
///
/// Threading: confined to one thread, whose interrupt ends the loop.
public final class WatchLoop {
  private final ClientClock clock;
  private final Recovery recovery;
  private final Retries.Failures row;

  /// Reads once, and may pass the result on.
  public interface Attempt<T> {
    T run() throws IOException, InterruptedException;
  }

  /// Reports a failure and returns the pause without jitter, or ends the watch by throwing.
  public interface Recovery {
    /// @param failures in a row, from 1
    /// @param isNew whether the error differs from the previous one of these
    Duration after(ClientError error, int failures, boolean isNew);
  }

  public WatchLoop(ClientClock clock, Recovery recovery) {
    this.clock = clock;
    this.recovery = recovery;
    row = new Retries.Failures(clock);
  }

  /// A pause that starts at a second and doubles with each further failure.
  public static Duration doubling(int failures, long maxSeconds) {
    return Retries.doubling(Duration.ofSeconds(1), failures, Duration.ofSeconds(maxSeconds));
  }

  /// Repeats an attempt until it returns false.
  public void run(Attempt<Boolean> attempt) throws InterruptedException {
    while (next(attempt)) {
      // The attempt has delivered its result.
    }
  }

  /// Repeats an attempt until it succeeds.
  public <T> T next(Attempt<T> attempt) throws InterruptedException {
    while (true) {
      try {
        T result = attempt.run();
        succeeded();
        return result;
      } catch (ClientError e) {
        recover(e);
      } catch (JsonError e) {
        recover(new ClientError(e.text()));
      } catch (IOException e) {
        recover(Response.readError(e));
      }
    }
  }

  /// Forgets the failures. An attempt that reads a stream calls it after each part.
  public void succeeded() {
    row.reset();
  }

  /// Whether the previous attempt has failed.
  public boolean isFailing() {
    return row.isFailing();
  }

  private void recover(ClientError error) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    boolean isNew = row.record(error.text());
    clock.pause(row.next(error, failures -> recovery.after(error, failures, isNew)));
  }
}
