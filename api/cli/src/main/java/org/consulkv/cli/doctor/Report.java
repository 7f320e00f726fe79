package org.consulkv.cli.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.json.JsonObject;

/// The findings and the gaps of an examination. Its length does not grow with the cluster.
///
/// Threading: confined to one thread.
final class Report {
  private static final int MAX_EVIDENCE = 10;
  private static final int WIDTH = 100;
  private static final Comparator<Evidence> RANK =
      Comparator.comparing(Evidence::symptom).thenComparing(Evidence::severity);

  /// Libraries and older agents put the names of exceptions into their messages.
  private static final Pattern EXCEPTION =
      Pattern.compile("\\b(?:[a-z0-9]+\\.){1,12}([A-Z][\\w$]*)(?:Exception|Error)\\b");

  enum Severity {
    CRITICAL,
    WARNING
  }

  /// @param symptom false for a fault that can explain other findings
  private record Evidence(boolean symptom, Severity severity, String text) {}

  /// All occurrences of a problem.
  ///
  /// @param evidence the most severe first
  /// @param omitted the number of further occurrences
  private record Finding(Problem problem, Evidence first, List<String> evidence, int omitted) {
    Severity severity() {
      return first.severity();
    }
  }

  /// Something that could not be examined.
  private record Gap(String subject, String reason, String advice) {}

  private final Set<Problem> ignored;
  private final Map<Problem, List<Evidence>> found = new EnumMap<>(Problem.class);
  private final List<Gap> gaps = new ArrayList<>();
  private final Set<String> examined = new TreeSet<>();

  Report(Set<Problem> ignored) {
    this.ignored = Set.copyOf(ignored);
  }

  void add(Severity severity, Problem problem, String evidence) {
    add(problem, new Evidence(true, severity, plain(evidence)));
  }

  private void add(Problem problem, Evidence evidence) {
    if (!ignored.contains(problem)) {
      found.computeIfAbsent(problem, _ -> new ArrayList<>()).add(evidence);
    }
  }

  /// Adds a critical finding that precedes its possible symptoms, such as a missing leader.
  void cause(Problem problem, String evidence) {
    add(problem, new Evidence(false, Severity.CRITICAL, plain(evidence)));
  }

  void skip(String subject, String reason, String advice) {
    gaps.add(new Gap(subject, plain(reason), advice));
  }

  /// Replaces the name of an exception by its words, which may be the only explanation.
  private static String plain(String text) {
    return EXCEPTION
        .matcher(text.strip())
        .replaceAll(name ->
            name.group(1).replaceAll("(?<=[a-z])(?=[A-Z])|\\$", " ").toLowerCase(Locale.ROOT)
                + " error");
  }

  void examined(String node) {
    examined.add(node);
  }

  /// An incomplete examination never counts as a success.
  int exitCode() {
    if (!found.isEmpty()) {
      return ExitCode.PROBLEMS;
    }
    return gaps.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    found.forEach((problem, all) -> {
      List<Evidence> shown = all.stream().sorted(RANK).limit(MAX_EVIDENCE).toList();
      findings.add(
          new Finding(
              problem,
              shown.getFirst(),
              shown.stream().map(Evidence::text).toList(),
              all.size() - shown.size()));
    });
    findings.sort(Comparator.comparing(Finding::first, RANK));
    return findings;
  }

  JsonObject json() {
    return new JsonObject()
        .put("Examined", List.copyOf(examined))
        .put("Findings", findings().stream().map(Report::json).toList())
        .put("NotExamined", gaps.stream().map(Report::json).toList());
  }

  private static JsonObject json(Finding finding) {
    return new JsonObject()
        .put("ID", finding.problem().id())
        .put("Severity", finding.severity().name().toLowerCase(Locale.ROOT))
        .put("Summary", finding.problem().summary)
        .put("Evidence", finding.evidence())
        .put("OmittedEvidence", finding.omitted())
        .put("Advice", finding.problem().advice);
  }

  private static JsonObject json(Gap gap) {
    return new JsonObject()
        .put("Subject", gap.subject())
        .put("Reason", gap.reason())
        .put("Advice", gap.advice());
  }

  String text() {
    var text = new StringJoiner("\n");
    for (Finding finding : findings()) {
      Problem problem = finding.problem();
      text.add(finding.severity() + ": " + problem.summary + " [" + problem.id() + "]");
      finding.evidence().forEach(line -> text.add("  - " + printable(line)));
      if (finding.omitted() > 0) {
        text.add("  - and " + finding.omitted() + " more");
      }
      text.add(wrapped(problem.advice)).add("");
    }
    for (Gap gap : gaps) {
      text.add("NOT EXAMINED: " + printable(gap.subject()));
      text.add("  - " + printable(gap.reason())).add(wrapped(gap.advice())).add("");
    }
    return text.add(summary()).toString();
  }

  private String summary() {
    String problems =
        switch (found.size()) {
          case 0 -> "No problems found";
          case 1 -> "1 problem found";
          default -> found.size() + " problems found";
        };
    if (examined.isEmpty() && found.isEmpty()) {
      return "No agent could be examined.";
    }
    return problems
        + (gaps.isEmpty() ? "." : ", but the examination is incomplete.")
        + (examined.isEmpty() ? "" : " Examined: " + printable(String.join(", ", examined)) + ".");
  }

  /// Names come from gossip, and must not control the terminal.
  private static String printable(String text) {
    return text.replaceAll("\\p{Cc}", " ");
  }

  private static String wrapped(String advice) {
    return advice.replaceAll("(.{1," + (WIDTH - 2) + "})(?: |$)", "  $1\n").stripTrailing();
  }
}
