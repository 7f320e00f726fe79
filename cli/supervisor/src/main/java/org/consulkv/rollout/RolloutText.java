package org.consulkv.rollout;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.base.collection.OrderedKey;

/// Describes for people what instances have published. Any token that may register an instance can
/// choose that text, so none of it reaches a terminal with its control characters.
public final class RolloutText {
  private static final int NAMED = 3;

  private RolloutText() {}

  /// Returns the version that an instance runs, for a table; a dash if it publishes none.
  public static String version(Instance instance) {
    Publication published = instance.publication();
    return published == null
        ? "-"
        : oneLine(
            published.loaded().version() + (proven(published).isEmpty() ? "" : " (on probation)"));
  }

  /// Returns one line about one instance.
  public static String summary(Publication published) {
    String text = "Runs " + describe(published.loaded(), published);
    if (!proven(published).isEmpty()) {
      text += ", on probation after version " + proven(published);
    }
    Publication.Refusal refusal = published.refusal();
    if (refusal != null) {
      text += ". Refused version " + refusal.revision().version() + ": " + refusal.reason();
    }
    if (!published.alsoRefused().isEmpty()) {
      text +=
          ". Stays refused: "
              + listed(published.alsoRefused().stream().map(Revision::version).toList());
    }
    if (!published.fault().isEmpty()) {
      text += ". Cannot load changes: " + published.fault();
    }
    Publication.Stop stop = published.stop();
    return oneLine(stop == null ? text : text + ". The rollout has stopped: " + stop.reason());
  }

  /// The version that an instance on probation would return to; empty for other instances.
  private static String proven(Publication published) {
    Revision proven = published.proven();
    return proven != null && published.isOnProbation() ? proven.version() : "";
  }

  /// Returns a line for each refusal, for the earlier ones of a folder, for each local fault, and
  /// for each stopped rollout. Instances that say the same share a line.
  public static List<String> problems(List<Instance> instances) {
    Map<String, List<String>> refusals = new LinkedHashMap<>();
    Map<String, List<String>> faults = new LinkedHashMap<>();
    Map<Stopped, List<String>> stops = new LinkedHashMap<>();
    for (Instance instance : instances) {
      Publication published = instance.publication();
      if (published == null) {
        continue;
      }
      Publication.Refusal refusal = published.refusal();
      if (refusal != null) {
        String text = describe(refusal.revision(), published) + ": " + refusal.reason();
        refusals.computeIfAbsent(text, _ -> new ArrayList<>()).add(instance.name());
      }
      if (!published.fault().isEmpty()) {
        faults.computeIfAbsent(published.fault(), _ -> new ArrayList<>()).add(instance.name());
      }
      Publication.Stop stop = published.stop();
      if (stop != null) {
        var stopped = new Stopped(published.prefix(), stop.reason());
        stops.computeIfAbsent(stopped, _ -> new ArrayList<>()).add(instance.name());
      }
    }
    List<String> lines = new ArrayList<>();
    refusals.forEach((text, names) -> lines.add(oneLine(listed(names) + " refused " + text)));
    earlierRefusals(instances)
        .forEach((prefix, versions) ->
            lines.add(
                oneLine("Versions of \"" + prefix + "\" that stay refused: " + listed(versions))));
    faults.forEach(
        (fault, names) -> lines.add(oneLine(listed(names) + " cannot load changes: " + fault)));
    stops.forEach((stopped, names) -> lines.add(oneLine(stopped.describe(names))));
    return lines;
  }

  /// By folder, the refused versions for which no instance publishes a reason.
  private static Map<String, List<String>> earlierRefusals(List<Instance> instances) {
    List<Publication> all =
        instances.stream().flatMap(it -> Stream.ofNullable(it.publication())).toList();
    Set<String> named = new HashSet<>();
    for (Publication published : all) {
      Publication.Refusal refusal = published.refusal();
      if (refusal != null) {
        named.add(describe(refusal.revision(), published));
      }
    }
    Map<String, List<String>> versions = new LinkedHashMap<>();
    for (Publication published : all) {
      for (Revision refused : published.alsoRefused()) {
        if (named.add(describe(refused, published))) {
          versions
              .computeIfAbsent(published.prefix(), _ -> new ArrayList<>())
              .add(refused.version());
        }
      }
    }
    return versions;
  }

  private record Stopped(String prefix, String reason) implements Comparable<Stopped> {
    String describe(List<String> waiting) {
      return "The rollout of \""
          + prefix
          + "\" has stopped before "
          + listed(waiting)
          + ": "
          + reason;
    }

    @Override
    public int compareTo(Stopped other) {
      return OrderedKey.compare(this, other);
    }
  }

  private static String describe(Revision revision, Publication published) {
    return "version " + revision.version() + " of \"" + published.prefix() + "\"";
  }

  private static String listed(List<String> names) {
    return names.size() <= NAMED
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, NAMED)) + " and " + (names.size() - NAMED) + " more";
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }
}
