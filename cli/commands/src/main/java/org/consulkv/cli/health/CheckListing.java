package org.consulkv.cli.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.cli.command.Columns;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.RolloutText;

/// The checks of one response at one time: the worst first, and then by node and ID.
final class CheckListing {
  /// A check whose last change is older has stopped flapping.
  private static final Duration FLAPPING_ENDS_AFTER = Duration.ofMinutes(10);

  private final Set<JsonObject> checks =
      new TreeSet<>(
          Comparator.comparing(CheckListing::severity)
              .thenComparing(check -> check.text("Node"))
              .thenComparing(check -> check.text("CheckID"))
              .thenComparing(check -> check.text("Key")));
  private final long omitted;
  private final CheckedKeys keys;
  private final boolean showsAll;
  private final Instant now;

  /// @param checks may repeat a check, as the instances on one node do
  /// @param omitted the number of further checks, all of which pass
  CheckListing(
      List<JsonObject> checks, long omitted, CheckedKeys keys, boolean showsAll, Instant now) {
    this.checks.addAll(checks);
    this.checks.addAll(keys.named());
    this.omitted = omitted;
    this.keys = keys;
    this.showsAll = showsAll;
    this.now = now;
  }

  private static Severity severity(JsonObject check) {
    return Severity.of(check.text("Status"));
  }

  Severity worst() {
    return checks.stream().findFirst().map(CheckListing::severity).orElse(Severity.PASSING);
  }

  List<JsonObject> shown() {
    return checks.stream()
        .filter(check -> showsAll || severity(check) != Severity.PASSING || isFlapping(check))
        .toList();
  }

  private boolean isFlapping(JsonObject check) {
    return check.isTrue("Flapping")
        && HealthText.age(check.text("Since"), now)
            .filter(age -> age.compareTo(FLAPPING_ENDS_AFTER) < 0)
            .isPresent();
  }

  /// Such as `1 critical, 0 warning, 7 passing`.
  String summary() {
    List<String> counts = new ArrayList<>();
    for (Severity one : Severity.values()) {
      long count =
          checks.stream().filter(check -> severity(check) == one).count() + keys.unnamed(one);
      counts.add(count + (one == Severity.PASSING ? omitted : 0) + " " + one.text());
    }
    return String.join(", ", counts);
  }

  String text() {
    List<JsonObject> shown = shown();
    if (shown.isEmpty()) {
      return summary();
    }
    Columns table = new Columns().row("STATUS", "NODE", "SERVICE", "CHECK", "SINCE", "OUTPUT");
    for (JsonObject check : shown) {
      table.row(
          cell(check, "Status") + (isFlapping(check) ? ",flapping" : ""),
          NodeNames.shown(cell(check, "Node")),
          cell(check, "ServiceName"),
          cell(check, "CheckID"),
          HealthText.ago(check.text("Since"), now),
          output(check));
    }
    long more =
        keys.unnamed(Severity.CRITICAL)
            + keys.unnamed(Severity.WARNING)
            + (showsAll ? keys.unnamed(Severity.PASSING) : 0);
    String note = more == 0 ? "" : "\nFurther keys: " + more + " (consul kv health lists all)";
    return table + note + "\n\n" + summary();
  }

  private static String output(JsonObject check) {
    return Publication.in(check)
        .map(published -> HealthText.oneLine(RolloutText.summary(published)))
        .orElseGet(() -> cell(check, check.text("Output").isBlank() ? "Notes" : "Output"));
  }

  private static String cell(JsonObject check, String field) {
    String text = HealthText.oneLine(check.text(field));
    return text.isEmpty() ? "-" : text;
  }
}
