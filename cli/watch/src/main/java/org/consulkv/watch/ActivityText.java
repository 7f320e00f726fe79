package org.consulkv.watch;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.base.text.ActivityReasons;
import org.consulkv.base.text.GoDuration;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// Describes a row of the activity log in one sentence.
public final class ActivityText {
  public static final String KEY_CHANGE = "value";

  /// The `Kind` of the row that stands for the changes of a key that changes often.
  public static final String BUSY_KEY = "busy";

  /// The `Kind` of a test alert, whose `To` is the name of the watch.
  public static final String TEST = "test";

  /// The `Kind` of the notice that an agent finds no leader.
  public static final String NO_LEADER = "no-leader";

  /// The `Kind` of the notice for a row that the receiver refuses, whose ID is in `To`.
  public static final String UNDELIVERED = "undelivered";

  /// The keys that a sentence names if one write has changed many.
  public static final int NAMED_KEYS = 3;

  /// Whatever could control a terminal, reorder its text or begin another line. Any program that is
  /// checked can put that into a reason.
  private static final Pattern SPACE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}]+");

  /// Begins the reason of a leader's row, and tells a reader nothing.
  private static final Pattern TERM = Pattern.compile("^term \\d+(; )?");

  private ActivityText() {}

  /// Adds the sentence to the row as its field `Summary`, and returns the row.
  public static JsonObject summarized(JsonObject row) {
    return row.put("Summary", of(row));
  }

  /// Returns the JSON that the handler of a watch gets for these rows.
  ///
  /// @param forChat whether it is an object with the fields `text` and `rows`, and not a list
  public static String handlerInput(List<JsonObject> rows, boolean forChat) {
    List<JsonObject> summarized = rows.stream().map(ActivityText::summarized).toList();
    if (!forChat) {
      return JsonWriter.compact(summarized) + "\n";
    }
    String text =
        summarized.stream()
            .map(row -> ChatText.line(row.text("Summary")))
            .collect(Collectors.joining("\n"));
    return JsonWriter.compact(new JsonObject().put("text", text).put("rows", summarized)) + "\n";
  }

  public static String of(JsonObject row) {
    return of(row, "");
  }

  /// @param aside stands between the event and its reason
  public static String of(JsonObject row, String aside) {
    String reason = row.text("Reason");
    if (row.text("Kind").equals("leader")) {
      reason = TERM.matcher(reason).replaceFirst("");
    }
    return oneLine(event(row) + aside + (reason.isBlank() ? "" : ": " + reason));
  }

  /// Describes the changes of keys that one write has made.
  public static String ofWrite(List<JsonObject> changes) {
    JsonObject first = changes.getFirst();
    boolean isUniform = changes.stream().allMatch(it -> it.text("To").equals(first.text("To")));
    String keys =
        changes.stream()
            .limit(NAMED_KEYS)
            .map(it -> it.text("Key"))
            .collect(Collectors.joining(", ", " keys (", ", ...) were "));
    String message = first.text("Reason").isEmpty() ? "" : ": " + first.text("Reason");
    return oneLine(
        changes.size() + keys + (isUniform ? first.text("To") : "changed") + by(first) + message);
  }

  private static String oneLine(String text) {
    return SPACE.matcher(text).replaceAll(" ").strip();
  }

  private static String event(JsonObject row) {
    String from = row.text("From");
    String to = row.text("To");
    String key = row.text("Key");
    return switch (row.text("Kind")) {
      case "check" -> check(row) + " " + change(row);
      case "key" -> key(row);
      case "maintenance" ->
          owner(row, true) + (to.equals("on") ? " entered" : " left") + " maintenance mode";
      case "instance" -> owner(row, true) + " was " + to;
      case "node" -> node(row);
      case "lock" -> "The lock on " + key + (row.isTrue("Failure") ? " was lost" : " was released");
      case "leader" -> leader(row);
      case "voters" ->
          "The voting servers are " + to + (from.isEmpty() ? "" : " (before: " + from + ")");
      case "restore" -> "A snapshot was restored";
      case "refusal" -> owner(row, true) + " refused version " + to + " of \"" + key + "\"";
      case "storage" -> to.equals("full") ? "The store is full" : "The store has room again";
      case "overload" -> overload(row);
      case KEY_CHANGE -> "Key " + key + " was " + to + by(row);
      case BUSY_KEY -> "Key " + key + " changes often; -key=" + key + " lists each change";
      case ActivityPage.GAP ->
          row.text("Reason").isEmpty()
              ? "Rows may be missing, because the log was full, off or replaced"
              : "Alerts may be missing";
      case UNDELIVERED ->
          to.matches("[1-9][0-9]*")
              ? "The receiver has refused row "
                  + to
                  + " (see consul activity -since="
                  + row.text("Time")
                  + ")"
              : "The receiver has refused a notice of the kind " + from;
      case TEST -> "Test alert of the watch " + to + ", sent by " + row.text("Node");
      case NO_LEADER ->
          "Agent "
              + row.text("Node")
              + " has found no leader since "
              + row.text("Time")
              + ". Writes fail, and further failures are not reported";
      default -> row.text("Kind") + " changed from \"" + from + "\" to \"" + to + "\"";
    };
  }

  private static String node(JsonObject row) {
    String to = row.text("To");
    if (!NodeNames.isVirtual(row.text("Node"))) {
      return owner(row, true) + " was " + to;
    }
    return "Registration without an agent "
        + (to.equals("registered") ? "came into use" : "is no longer in use");
  }

  private static String key(JsonObject row) {
    String key = row.text("Key");
    if (!row.text("To").equals("removed")) {
      return "Key " + key + " " + change(row);
    } else if (row.isTrue("Failure")) {
      return "Key " + key + " failed, and was deleted";
    }
    return row.text("From").isEmpty()
        ? "The checks of the keys " + key + "* were removed"
        : "The check of key " + key + " " + change(row);
  }

  /// The usual check of an instance or node stands for its owner.
  private static String check(JsonObject row) {
    String id = row.text("CheckID");
    boolean isUsual = id.equals("serfHealth") || id.equals("service:" + row.text("ServiceID"));
    return isUsual && !row.text("To").equals("removed")
        ? owner(row, true)
        : "Check " + id + " of " + owner(row, false);
  }

  private static String owner(JsonObject row, boolean startsSentence) {
    String node = row.text("Node");
    String id = row.text("ServiceID");
    String service = row.text("ServiceName");
    if (id.isEmpty()) {
      return (startsSentence ? "Node " : "node ") + node;
    }
    return (startsSentence ? "Instance " : "instance ")
        + id
        + (id.equals(service) ? "" : " of " + service)
        + (NodeNames.isVirtual(node) ? "" : " on " + node);
  }

  private static String change(JsonObject row) {
    String from = row.text("From");
    boolean isRestored =
        row.text("Reason").equals(ActivityReasons.BY_RESTORE) && !row.isTrue("Failure");
    return switch (row.text("To")) {
      case String to when isRestored && (to.equals("critical") || to.equals("passing")) ->
          "became " + to;
      case "critical" -> row.isTrue("Failure") ? "failed" : "became critical in maintenance mode";
      case "warning" -> from.equals("critical") ? "improved to a warning" : "has a warning";
      case "passing" -> from.equals("starting") ? "became healthy" : "recovered";
      case "starting" -> "is starting";
      case "removed" -> "was removed while its status was " + from;
      default -> "became " + row.text("To");
    };
  }

  private static String leader(JsonObject row) {
    String from = row.text("From");
    String to = row.text("To");
    String elected =
        to
            + " became the leader"
            + (from.isEmpty() ? "" : from.equals(to) ? " again" : " in place of " + from);
    return leaderless(row)
        .map(time -> elected + ", after " + rounded(time) + " without a leader")
        .orElse(from.isEmpty() ? elected : elected + ", after an unknown time without a leader");
  }

  /// The row is added some time after the end, so the sentence says how long ago that was.
  private static String overload(JsonObject row) {
    Instant end = Instant.parse(row.text("To"));
    Duration length = Duration.between(Instant.parse(row.text("From")), end);
    Duration ago = Duration.between(end, OffsetDateTime.parse(row.text("Time")).toInstant());
    return "Server "
        + row.text("Node")
        + " was overloaded for "
        + rounded(length)
        + (ago.isPositive() ? ", until " + rounded(ago) + " earlier" : "");
  }

  /// The time without a leader that this row has ended, if it is known.
  public static Optional<Duration> leaderless(JsonObject row) {
    String text = row.text("Leaderless");
    return text.isEmpty() ? Optional.empty() : Optional.of(GoDuration.parse(text));
  }

  private static String rounded(Duration time) {
    return GoDuration.format(
        time.toSeconds() == 0 ? time : Duration.ofSeconds(time.plusMillis(500).toSeconds()));
  }

  private static String by(JsonObject change) {
    if (!change.text("Author").isEmpty()) {
      return " by " + change.text("Author");
    }
    String accessor = change.text("AccessorID");
    return accessor.isEmpty()
        ? ""
        : " by token " + accessor.substring(0, Math.min(8, accessor.length()));
  }
}
