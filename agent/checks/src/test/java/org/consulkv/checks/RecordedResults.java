package org.consulkv.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.CheckListener;

/// Records the results of checks. Threading: thread-safe.
public final class RecordedResults implements CheckListener {
  public record Report(String checkId, CheckStatus status, String output) {}

  private final LinkedBlockingQueue<Report> reports = new LinkedBlockingQueue<>();

  @Override
  public void report(CheckDefinition check, CheckStatus status, String output) {
    reports.add(new Report(check.id(), status, output));
  }

  /// Returns the next report, and fails if there is none within 20 seconds.
  public Report next() throws InterruptedException {
    Report next = reports.poll(20, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("no result was reported");
    }
    return next;
  }

  /// Returns all reports since the last call.
  List<Report> all() {
    List<Report> all = new ArrayList<>();
    reports.drainTo(all);
    return all;
  }

  List<CheckStatus> statuses() {
    return all().stream().map(Report::status).toList();
  }
}
