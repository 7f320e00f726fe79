package org.consulkv.rollout;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Describes for people what instances have published. Any token that may register an instance can
/// choose that text, so none of it reaches a terminal with its control characters.
public final class RolloutText {
  private static final int NAMED = 3;

  private RolloutText() {}

  /// Returns the version that an instance runs, for a table; a dash if it publishes none.
  public static String version(Instance instance) {
    Publication published = instance.publication();
    return published == null ? "-" : escaped(published.loaded().version());
  }

  /// Returns one line about one instance.
  public static String summary(Publication published) {
    String text = "Runs " + describe(published.loaded(), published);
    Publication.Refusal refusal = published.refusal();
    if (refusal != null) {
      text += ". Refused version " + refusal.revision().version() + ": " + refusal.reason();
    }
    Publication.Stop stop = published.stop();
    return escaped(stop == null ? text : text + ". The rollout has stopped: " + stop.reason());
  }

  /// Returns a line for each refusal, and then for each stopped rollout. Instances that say the
  /// same share a line.
  public static List<String> problems(List<Instance> instances) {
    Map<String, List<String>> refusals = new LinkedHashMap<>();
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
      Publication.Stop stop = published.stop();
      if (stop != null) {
        var stopped = new Stopped(published.prefix(), stop.reason());
        stops.computeIfAbsent(stopped, _ -> new ArrayList<>()).add(instance.name());
      }
    }
    List<String> lines = new ArrayList<>();
    refusals.forEach((text, names) -> lines.add(escaped(listed(names) + " refused " + text)));
    stops.forEach((stopped, names) -> lines.add(escaped(stopped.describe(names))));
    return lines;
  }

  private record Stopped(String prefix, String reason) {
    String describe(List<String> waiting) {
      return "The rollout of \""
          + prefix
          + "\" has stopped before "
          + listed(waiting)
          + ": "
          + reason;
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

  /// Joins the lines, and escapes the other control characters as JSON does.
  private static String escaped(String text) {
    var line = new StringBuilder();
    for (char c : text.strip().replaceAll("\\s+", " ").toCharArray()) {
      if (Character.isISOControl(c)) {
        line.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        line.append(c);
      }
    }
    return line.toString();
  }
}
