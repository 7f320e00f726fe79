package org.consulkv.http.cluster.doctor;

import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;

/// The findings and the gaps of an examination. Its length does not grow with the cluster.
///
/// Threading: confined to one thread.
final class Report {
  private static final int MAX_EVIDENCE = 10;

  private static final Comparator<Evidence> RANK =
      Comparator.comparing(Evidence::symptom).thenComparing(Evidence::severity);

  /// Libraries put the names of exceptions into their messages.
  private static final Pattern EXCEPTION =
      Pattern.compile("\\b(?:[a-z0-9]+\\.){1,12}([A-Z][\\w$]*)(?:Exception|Error)\\b");

  static final JsonMapping<Result> JSON =
      JsonMapping.of(Result.class)
          .field("Examined")
          .field(
              "Findings",
              JsonMapping.of(Finding.class)
                  .computed("ID", TEXT, it -> it.problem().id())
                  .computed("Severity", TEXT, it -> Ascii.lower(it.first().severity().name()))
                  .computed("Summary", TEXT, it -> it.problem().summary)
                  .field("Evidence")
                  .field("OmittedEvidence")
                  .computed("Advice", TEXT, it -> it.problem().advice)
                  .list())
          .field(
              "NotExamined",
              JsonMapping.of(Gap.class).field("Subject").field("Reason").field("Advice").list())
          .field(
              "Watches",
              JsonMapping.of(Watch.class)
                  .field("Name")
                  .field("Sender")
                  .field("LagMillis")
                  .field("LastError")
                  .field("ErrorTime")
                  .list(),
              FieldOption.OMIT_EMPTY);

  /// @param examined the names of the agents that answered
  /// @param findings causes before their symptoms, and then the most severe first
  record Result(
      List<String> examined, List<Finding> findings, List<Gap> notExamined, List<Watch> watches) {}

  /// A shared watch, whether or not it has a problem.
  record Watch(String name, String sender, long lagMillis, String lastError, String errorTime) {}

  enum Severity {
    CRITICAL,
    WARNING
  }

  /// @param symptom false for a fault that can explain other findings
  record Evidence(boolean symptom, Severity severity, String text) {}

  /// All occurrences of a problem.
  ///
  /// @param evidence the most severe first
  /// @param omittedEvidence the number of further occurrences
  record Finding(Problem problem, Evidence first, List<String> evidence, int omittedEvidence) {}

  /// Something that could not be examined.
  record Gap(String subject, String reason, String advice) {}

  private final Set<String> ignored;
  private final Map<Problem, List<Evidence>> found = new EnumMap<>(Problem.class);
  private final List<Gap> gaps = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();
  private final Set<String> examined = new TreeSet<>();

  /// @param ignored the IDs of the problems to leave out
  Report(List<String> ignored) {
    List<String> known = Stream.of(Problem.values()).map(Problem::id).toList();
    if (!known.containsAll(ignored)) {
      throw ApiRequest.badRequest("ignore must be one of: " + String.join(", ", known));
    }
    this.ignored = HashTables.copyOf(ignored);
  }

  void add(Severity severity, Problem problem, String evidence) {
    add(problem, new Evidence(true, severity, plain(evidence)));
  }

  private void add(Problem problem, Evidence evidence) {
    if (!ignored.contains(problem.id())) {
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
            Ascii.lower(name.group(1).replaceAll("(?<=[a-z])(?=[A-Z])|\\$", " ")) + " error");
  }

  void watch(String name, Fact delivery) {
    watches.add(
        new Watch(
            name,
            delivery.text("Sender"),
            delivery.number("LagMillis"),
            plain(delivery.text("LastError")),
            delivery.text("ErrorTime")));
  }

  void examined(String node) {
    examined.add(node);
  }

  boolean hasFindings() {
    return !found.isEmpty();
  }

  Result result() {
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
    return new Result(List.copyOf(examined), findings, List.copyOf(gaps), List.copyOf(watches));
  }
}
