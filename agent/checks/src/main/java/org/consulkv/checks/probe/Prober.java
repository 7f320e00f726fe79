package org.consulkv.checks.probe;

import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckResult;

/// Runs one kind of probe repeatedly. The caller is responsible for the timeout.
///
/// Threading: thread-safe. No method blocks.
public interface Prober {
  /// A probe in progress.
  interface Running {
    /// A probe that has ended.
    Running NONE = () -> {};

    /// Cancels the probe and releases its resources. A later result is ignored.
    void cancel();

    /// Returns the result after a timeout; called before [#cancel].
    ///
    /// @param withoutOutput the result if the probe has received nothing so far
    default CheckResult timedOut(CheckResult withoutOutput) {
      return withoutOutput;
    }
  }

  /// Starts a probe.
  ///
  /// @param done called at most once, from any thread, possibly before this method returns; not
  ///   called after [Running#cancel]
  Running start(Consumer<CheckResult> done);

  /// The result of a probe that received nothing before the timeout.
  CheckResult timedOut(Duration timeout);

  /// The timeout of definitions without one.
  default Duration defaultTimeout() {
    return Duration.ofSeconds(10);
  }

  /// Creates probers and owns their shared resources.
  interface ProberFactory extends AutoCloseable {
    /// @param check a periodic one
    /// @param outputLimit limit of a result's output in bytes
    Prober prober(CheckDefinition check, int outputLimit);

    @Override
    void close();
  }
}
