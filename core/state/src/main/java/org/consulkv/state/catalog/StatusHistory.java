package org.consulkv.state.catalog;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.base.text.SecretUrls;

/// The last changes of a check's status. Its size is bounded, however often the status changes.
///
/// The limits decide what is stored, so other values need a new state version.
///
/// @param changes the latest first; the first status of a check is also a change
/// @param count the number of all changes, including those that were dropped
public record StatusHistory(List<StatusChange> changes, long count) {
  public static final StatusHistory EMPTY = new StatusHistory(List.of(), 0);

  public static final int MAX_CHANGES = 10;

  /// In UTF-16 units. It also applies to the status, which can be any text in the catalog.
  public static final int MAX_OUTPUT_LENGTH = 256;

  private static final int FLAPPING_CHANGES = 5;
  private static final Duration FLAPPING_PERIOD = Duration.ofMinutes(10);

  private static final String ELLIPSIS = " ... ";
  private static final int HALF = (MAX_OUTPUT_LENGTH - ELLIPSIS.length()) / 2;
  private static final Pattern FIRST_WORD = Pattern.compile("^[^\\s\"]*+\\s?");

  /// Spares a URL that has reached its query, because [SecretUrls] recognizes its secrets.
  private static final Pattern LAST_WORD =
      Pattern.compile("\\s?(?<![^\\s\"])(?![^\\s\"]*://[^\\s\"]*\\?)[^\\s\"]*+\\z");

  /// @param timeMillis the leader's wall-clock time, since 1970; 0 if unknown
  /// @param output the check's output at that time; the middle of a long one is left out
  public record StatusChange(long timeMillis, String status, String output) {}

  public StatusHistory {
    changes = List.copyOf(changes);
  }

  /// The current status; `critical` before the first.
  public String status() {
    return changes.isEmpty() ? Check.CRITICAL : changes.getFirst().status();
  }

  /// The time of the last change, since 1970; 0 if unknown.
  public long sinceMillis() {
    return changes.isEmpty() ? 0 : changes.getFirst().timeMillis();
  }

  /// Whether the last five changes happened within ten minutes. The first status does not count.
  /// The result depends on no clock, so it is the same on all servers and until the next change.
  public boolean isFlapping() {
    if (count <= FLAPPING_CHANGES || changes.size() < FLAPPING_CHANGES) {
      return false;
    }
    long startMillis = changes.get(FLAPPING_CHANGES - 1).timeMillis();
    return startMillis != 0 && Math.abs(sinceMillis() - startMillis) <= FLAPPING_PERIOD.toMillis();
  }

  /// The time, since 1970, at which a flapping check has been steady for ten minutes if it does not
  /// change again; 0 if it is not [flapping][#isFlapping].
  public long flappingUntilMillis() {
    return isFlapping() ? sinceMillis() + FLAPPING_PERIOD.toMillis() : 0;
  }

  /// Whether this status would be a change.
  public boolean differsFrom(String status) {
    return changes.isEmpty() || !status().equals(shortened(status));
  }

  /// Adds a change, and drops the oldest one if there are too many.
  public StatusHistory with(long timeMillis, String status, String output) {
    List<StatusChange> latest = new ArrayList<>();
    latest.add(new StatusChange(timeMillis, shortened(status), shortened(output)));
    latest.addAll(changes.subList(0, Math.min(changes.size(), MAX_CHANGES - 1)));
    return new StatusHistory(latest, count + 1);
  }

  /// Records a result. Another status is a change. The same status adds nothing, except that a
  /// critical check without output gets its reason: checks start like that, before their first
  /// probe.
  public StatusHistory after(long timeMillis, String status, String output) {
    if (differsFrom(status)) {
      return with(timeMillis, status, output);
    }
    StatusChange last = changes.getFirst();
    if (!status.equals(Check.CRITICAL) || !last.output().isEmpty()) {
      return this;
    }
    List<StatusChange> completed = new ArrayList<>(changes);
    completed.set(0, new StatusChange(last.timeMillis(), status, shortened(output)));
    return new StatusHistory(completed, count);
  }

  /// Limits an output to [#MAX_OUTPUT_LENGTH]. Keeps both ends: the start names the target, and the
  /// end the cause.
  public static String shortened(String output) {
    if (output.length() <= MAX_OUTPUT_LENGTH) {
      return output;
    }
    int end = Character.isLowSurrogate(output.charAt(HALF)) ? HALF - 1 : HALF;
    int start = output.length() - HALF;
    start += Character.isLowSurrogate(output.charAt(start)) ? 1 : 0;
    return output.substring(0, end) + ELLIPSIS + output.substring(start);
  }

  /// As [SecretUrls#withoutSecretsIn], for a [#shortened] text, which may follow a short prefix.
  /// Also omits the words at the cut, which may be parts of a URL that nothing marks as such.
  public static String withoutSecrets(String output) {
    int tail = output.length() - HALF;
    tail += output.startsWith(ELLIPSIS, tail - ELLIPSIS.length()) ? 0 : 1; // a surrogate was cut
    int cut = tail - ELLIPSIS.length();
    if (cut < HALF - 1 || cut > MAX_OUTPUT_LENGTH || !output.startsWith(ELLIPSIS, cut)) {
      return SecretUrls.withoutSecretsIn(output);
    }
    return SecretUrls.withoutSecretsIn(
        LAST_WORD.matcher(output.substring(0, cut)).replaceFirst("")
            + ELLIPSIS
            + FIRST_WORD.matcher(output.substring(tail)).replaceFirst(""));
  }
}
