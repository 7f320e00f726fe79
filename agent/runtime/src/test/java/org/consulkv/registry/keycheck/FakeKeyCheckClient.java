package org.consulkv.registry.keycheck;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// Records reports, and lets the test answer the last query.
final class FakeKeyCheckClient implements KeyCheckClient {
  final List<List<CheckResult>> reports = new ArrayList<>();
  CompletableFuture<AssignmentPage> query = new CompletableFuture<>();
  long digest;
  String from = "";
  boolean failsReports;

  @Override
  public CompletableFuture<AssignmentPage> awaitAssigned(long known, String page) {
    digest = known;
    from = page;
    query = new CompletableFuture<>();
    return query;
  }

  @Override
  public CompletableFuture<Void> report(List<CheckResult> results) {
    if (failsReports) {
      return CompletableFuture.failedFuture(new IOException("no leader"));
    }
    reports.add(results);
    return CompletableFuture.completedFuture(null);
  }

  List<CheckResult> reported() {
    return reports.stream().flatMap(List::stream).toList();
  }
}
