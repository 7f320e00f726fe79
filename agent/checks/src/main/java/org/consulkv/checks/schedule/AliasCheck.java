package org.consulkv.checks.schedule;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.jspecify.annotations.Nullable;

/// Mirrors the worst status of other checks, whenever one of them changes.
///
/// Threading: guarded by its own lock, which is not held during calls of the source and the
/// listener.
public final class AliasCheck implements RunningCheck {
  private final CheckDefinition check;
  private final Probe.Alias target;
  private final AliasSource source;
  private final ResultReporter reporter;
  private final int outputLimit;

  private final Object lock = new Object();
  private boolean stopped;
  private AliasSource.@Nullable AliasWatch watch;

  public AliasCheck(
      CheckDefinition check,
      Probe.Alias target,
      AliasSource source,
      ResultReporter reporter,
      int outputLimit) {
    this.check = check;
    this.target = target;
    this.source = source;
    this.reporter = reporter;
    this.outputLimit = outputLimit;
  }

  @Override
  public void start() {
    AliasSource.AliasWatch started = source.watch(check, target, this::changed);
    synchronized (lock) {
      if (!stopped) {
        watch = started;
        return;
      }
    }
    started.close();
  }

  @Override
  public void stop() {
    AliasSource.AliasWatch current;
    synchronized (lock) {
      stopped = true;
      current = watch;
    }
    if (current != null) {
      current.close();
    }
  }

  private void changed(Optional<List<AliasSource.Aliased>> checks) {
    synchronized (lock) {
      if (stopped) {
        return;
      }
    }
    CheckResult result = checks.map(this::worst).orElseGet(this::missing);
    // The output quotes that of the target, so it would grow without end in a cycle of aliases.
    String output = result.output();
    reporter.report(
        check,
        result.status(),
        PresenceOutput.matches(output) || output.equals(StartingOutput.TEXT)
            ? output
            : Quoting.head(output, outputLimit));
  }

  private static boolean isStarting(AliasSource.Aliased check) {
    return check.status() == CheckStatus.CRITICAL
        && (GraceOutput.matches(check.output()) || StartingOutput.matches(check.output()));
  }

  private CheckResult missing() {
    String subject =
        target.serviceId().isEmpty()
            ? "Node \"" + target.node() + "\""
            : "Service \"" + target.serviceId() + "\"";
    return CheckResult.critical(subject + " does not exist");
  }

  private CheckResult worst(List<AliasSource.Aliased> checks) {
    if (checks.isEmpty()) {
      return CheckResult.passing("No checks found.");
    }
    AliasSource.Aliased worst =
        checks.stream()
            .max(
                Comparator.comparing(AliasSource.Aliased::status)
                    .thenComparing(it -> !isStarting(it))
                    .thenComparing(it -> !PresenceOutput.matches(it.output())))
            .orElseThrow();
    if (worst.status() == CheckStatus.PASSING) {
      return CheckResult.passing("All checks passing.");
    }
    if (PresenceOutput.matches(worst.output())) {
      return new CheckResult(worst.status(), worst.output()); // so that it ends no session either
    }
    if (isStarting(worst)) {
      return CheckResult.critical(StartingOutput.TEXT);
    }
    String name =
        Quoting.abbreviate(worst.name().isEmpty() ? worst.id() : worst.name(), outputLimit);
    return new CheckResult(
        worst.status(), "Aliased check \"" + name + "\" failing: " + worst.output());
  }
}
