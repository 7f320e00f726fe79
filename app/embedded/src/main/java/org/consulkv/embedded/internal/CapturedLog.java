package org.consulkv.embedded.internal;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// Passes the log of the agents to `consul-kv-junit`. Only the class loader of that module lists
/// this provider, so it never gets the log of an application.
///
/// Threading: thread-safe.
public final class CapturedLog implements SLF4JServiceProvider {
  /// Loggers are static, so an entry cannot be attributed to one of several running clusters.
  static final List<Consumer<String>> READERS = new CopyOnWriteArrayList<>();

  /// Called by SLF4J.
  public CapturedLog() {}

  @Override
  public ILoggerFactory getLoggerFactory() {
    return Source::new;
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return new BasicMarkerFactory();
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return new NOPMDCAdapter();
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0.99";
  }

  /// Does nothing: there are no settings.
  @Override
  public void initialize() {}

  /// A logger.
  ///
  /// Threading: thread-safe; only the constructor sets its name.
  private static final class Source extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    Source(String name) {
      this.name = name;
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    /// Ratis logs each of its settings at this level.
    @Override
    public boolean isInfoEnabled() {
      return !name.startsWith("org.apache.ratis");
    }

    @Override
    public boolean isWarnEnabled() {
      return true;
    }

    @Override
    public boolean isErrorEnabled() {
      return true;
    }

    @Override
    protected String getFullyQualifiedCallerName() {
      return Source.class.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level,
        @Nullable Marker marker,
        String pattern,
        @Nullable Object @Nullable [] arguments,
        @Nullable Throwable failure) {
      var entry = new StringWriter();
      entry.write(
          "[" + level + "] " + name + ": " + MessageFormatter.basicArrayFormat(pattern, arguments));
      if (failure != null) {
        failure.printStackTrace(new PrintWriter(entry.append('\n')));
      }
      READERS.forEach(reader -> reader.accept(entry.toString()));
    }
  }
}
