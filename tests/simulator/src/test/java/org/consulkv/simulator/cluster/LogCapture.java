package org.consulkv.simulator.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import org.consulkv.simulator.machine.World;
import org.slf4j.LoggerFactory;

/// Copies the log of all agents into the trace. An error with a stack trace is a bug, and fails the
/// simulation. Logback is global, so a JVM runs one simulation at a time.
///
/// Threading: confined to the simulation's thread.
public final class LogCapture extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Level usualLevel = root.getLevel();
  private final World world;

  public LogCapture(World world) {
    this.world = world;
    start();
    root.addAppender(this);
    root.setLevel(Level.INFO);
  }

  @Override
  protected void append(ILoggingEvent event) {
    var line =
        new StringBuilder()
            .append(event.getLevel())
            .append(' ')
            .append(event.getFormattedMessage());
    if (event.getKeyValuePairs() != null) {
      event.getKeyValuePairs().forEach(pair -> line.append(' ').append(pair));
    }
    world.note(line.toString());
    if (event.getLevel().equals(Level.ERROR)
        && event.getThrowableProxy() instanceof ThrowableProxy cause) {
      world
          .scheduler()
          .fail(new AssertionError("an agent has logged " + line, cause.getThrowable()));
    }
  }

  @Override
  public void close() {
    root.detachAppender(this);
    root.setLevel(usualLevel);
  }
}
