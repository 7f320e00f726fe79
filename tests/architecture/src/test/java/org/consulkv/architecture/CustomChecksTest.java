package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shows that each of our Error Prone checks reports violations, and nothing else.
class CustomChecksTest {
  @TempDir Path directory;

  @Test
  void reportsLogMessagesThatAreNotFixedPhrases() throws IOException {
    assertReportsMarkedLines(
        "LogMessageStyle",
        """
        log.warn("failed to " + "write", new Exception());
        log.info("HTTP server stopped");
        log.info("Consul agent running!");
        log.info("Stopped"); // violation
        log.info("stopped."); // violation
        log.info("stopped {}", name); // violation
        log.info("stopped " + name.strip()); // violation
        log.atInfo().log(name.isEmpty() ? "stopped" : "Started"); // violation
        logProgress("node=a"); // violation
        """);
  }

  @Test
  void reportsUnusualKeysOfDetails() throws IOException {
    assertReportsMarkedLines(
        "LogMessageStyle",
        """
        log.atInfo().addKeyValue("check_id", name).log("stopped");
        log.atInfo().addKeyValue("checkId", name).log("stopped"); // violation
        log.atInfo().addKeyValue("addr", name).log("stopped"); // violation
        """);
  }

  @Test
  void reportsInternalsOfGoAndLinksToConsul() throws IOException {
    assertReportsMarkedLines(
        "ForeignText",
        """
        name = "invalid number"; // Consul says "strconv.Atoi"
        name = "strconv.Atoi: invalid syntax"; // violation
        name = "see https://www.consul.io/docs"; // violation
        """);
  }

  @Test
  void reportsDecisionsByTheSizeOfAConcurrentCollection() throws IOException {
    assertReportsMarkedLines(
        "ConcurrentCollectionSize",
        """
        Map<String, String> plain = new HashMap<>();
        Map<String, String> initialized = new ConcurrentHashMap<>();
        assigned = ConcurrentHashMap.newKeySet();
        if (plain.isEmpty()) return initialized.size() + queue.size();
        if (initialized.isEmpty()) return 1; // violation
        if (this.assigned.size() > 1) return 1; // violation
        if (plain.isEmpty()) return queue.size() > 1 ? 1 : 0; // violation
        """);
  }

  @Test
  void reportsDiscardedFuturesThatContinueALoop() throws IOException {
    assertReportsMarkedLines(
        "DiscardedLoopFuture",
        """
        class Loop {
          void poll(CompletableFuture<String> answer, ScheduledExecutorService pool) {
            var _ = answer.thenAccept(log::info);
            var _ = answer.whenComplete((_, _) -> poll(answer, pool)); // violation
            var unused = answer.thenRun(this::again).thenRun(() -> {}); // violation
            pool.submit(new Loop()::again); // violation
            var _ = pool.submit(org.consulkv.ports.AsyncErrors.reporting(this::again));
            org.consulkv.ports.AsyncErrors.report(answer.thenRun(this::again));
          } void again() { poll(null, null); } }
        """);
  }

  @Test
  void reportsDecisionsByTheTextOfAnError() throws IOException {
    assertReportsMarkedLines(
        "DecisionByErrorText",
        """
        Exception error = new Exception(name);
        String text = "error: " + error.getMessage();
        if (name.startsWith("a")) return error.getMessage().length();
        if (error.getMessage().startsWith("ACL")) return 1; // violation
        if ("ACL not found".equals(error.getMessage())) return 2; // violation
        if (text.contains("leader")) return 3; // violation
        """);
  }

  @Test
  void reportsHashTablesThatAreSlowForCollidingTexts() throws IOException {
    assertReportsMarkedLines(
        "CollidingKeys",
        """
        record Plain(String text) {}
        record Numbers(long index, TimeUnit unit) {}
        record Fast(String a) implements Comparable<Fast> { public int compareTo(Fast o) { return 0; } }
        record Generic<T>(String a) implements Comparable<Generic<T>> { public int compareTo(Generic<T> o) { return 0; } }
        Map<String, Plain> texts = new HashMap<>();
        Set<Fast> ordered = new HashSet<>();
        Set<Numbers> numbers = Set.copyOf(new HashSet<Numbers>());
        Set<Plain> plain = new LinkedHashSet<>(); // violation
        Set<Generic<Long>> generic = new HashSet<>(); // violation
        Set<List<String>> lists = ConcurrentHashMap.newKeySet(); // violation
        var copy = Map.copyOf(texts); // violation
        var copies = Optional.of(ordered).map(Set::copyOf); // violation
        var once = plain.stream().distinct(); // violation
        var groups = queue.stream().collect(java.util.stream.Collectors.groupingBy(Plain::new)); // violation
        """);
  }

  private void assertReportsMarkedLines(String check, String statements) throws IOException {
    Path source = Files.createDirectories(directory.resolve("src/main")).resolve("Sample.java");
    Files.writeString(
        source,
        """
        import java.util.*;
        import java.util.concurrent.*;
        import org.slf4j.Logger;

        abstract class Sample {
          Set<String> assigned;
          abstract void logProgress(String message);
          int run(Logger log, String name, BlockingQueue<String> queue) {
        %s
            return 0;
          }
        }
        """
            .formatted(statements));

    String findings = StaticAnalysis.findingsOf(check, List.of(source));

    assertThat(findings).contains("[" + check + "]");
    assertThat(statements.lines().filter(findings::contains))
        .containsExactlyElementsOf(
            statements.lines().filter(line -> line.endsWith("// violation")).toList());
  }
}
