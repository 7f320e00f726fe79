package org.consulkv.environment.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.GoDuration;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time when a server was last running, in `server_metadata.json` of its data directory. A
/// server that was offline for longer than `server_rejoin_age_max` does not start: its cluster may
/// have removed it, and its outdated registrations would reappear.
///
/// Threading: guarded by its own lock.
public final class ServerMetadataFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration PERIOD = Duration.ofHours(1);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
  private static final Pattern FORMAT =
      Pattern.compile("\\s*\\{\\s*\"last_seen_unix\"\\s*:\\s*(\\d{1,12})\\s*}\\s*");

  private final Path file;
  private final Clock clock;
  private final Timers timers;
  private final Executor blockingExecutor;
  private final Instant started;
  private final long startedNanos;
  private @Nullable Instant written;
  private boolean closed;
  private Scheduled next;

  private ServerMetadataFile(Path file, Clock clock, Timers timers, Executor blockingExecutor) {
    this.file = file;
    this.clock = clock;
    this.timers = timers;
    this.blockingExecutor = blockingExecutor;
    started = clock.now();
    startedNanos = clock.nanos();
    next = schedule(Duration.ZERO);
  }

  /// Writes the current time now, once an hour, and soon after the clock was set forward.
  ///
  /// @param blockingExecutor runs writes to the disk, which may take long
  public static ServerMetadataFile start(
      DataDirectory directory, Clock clock, Timers timers, Executor blockingExecutor) {
    return new ServerMetadataFile(file(directory), clock, timers, blockingExecutor);
  }

  static Path file(DataDirectory directory) {
    return directory.path().resolve("server_metadata.json");
  }

  /// @throws AgentException if the server was offline for too long, or the file is malformed
  public static void requireRecent(DataDirectory directory, Duration max, Instant now) {
    Path file = file(directory);
    Instant last;
    try {
      last = MirroredFile.of(file).read(text -> parse(file, text)).orElse(now);
    } catch (IOException e) {
      throw new AgentException("error reading server metadata: " + e, e);
    }

    if (Duration.between(last, now).compareTo(max) > 0) {
      throw new AgentException(
          "refusing to rejoin cluster because server has been offline for more than the configured"
              + " server_rejoin_age_max ("
              + GoDuration.format(max)
              + ") - consider wiping your data dir");
    }
  }

  private static Instant parse(Path file, String text) {
    Matcher found = FORMAT.matcher(text);
    if (!found.matches()) {
      throw new AgentException("error reading server metadata: " + file + " is malformed");
    }
    return Instant.ofEpochSecond(Long.parseLong(found.group(1)));
  }

  private Scheduled schedule(Duration delay) {
    return timers.after(delay, () -> blockingExecutor.execute(this::write));
  }

  private synchronized void write() {
    if (closed) {
      return;
    }
    next = schedule(CHECK_INTERVAL);
    // A time that is too early would keep the server from starting once the clock is correct.
    Instant now =
        Collections.max(List.of(clock.now(), started.plusNanos(clock.nanos() - startedNanos)));
    if (written != null && Duration.between(written, now).abs().compareTo(PERIOD) < 0) {
      return;
    }
    written = now;
    try {
      MirroredFile.of(file).write("{\"last_seen_unix\":" + now.getEpochSecond() + "}");
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e.getMessage())
          .log("failed to write the server metadata, will retry in an hour");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }
}
