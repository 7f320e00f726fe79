package org.consulkv.checks.definition;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consulkv.checks.result.BodySample;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.limits.regex.Regex;
import org.consulkv.net.Ascii;

/// The conditions under which the response to an HTTP check passes.
///
/// @param statuses the codes that pass; if empty, 2xx passes and 429 is a warning
/// @param expectBody an RE2 expression that must match in the body; empty for none
/// @param rejectBody an RE2 expression that must not match in the body; empty for none
/// @param certificateWarningDays how long before a certificate expires the check has a warning;
///   zero for no warning
public record HttpExpectations(
    List<Integer> statuses, String expectBody, String rejectBody, int certificateWarningDays) {
  /// In units of [Regex#cost]. The time of a search is proportional to cost times length.
  private static final int MAX_PATTERN_COST = 2048;

  private static final int MAX_PATTERN_LENGTH = 1024;
  private static final int MAX_STATUSES = 100;
  private static final int MAX_WARNING_DAYS = 36_500;

  public HttpExpectations {
    statuses = List.copyOf(statuses);
  }

  public boolean readsBody() {
    return !expectBody.isEmpty() || !rejectBody.isEmpty();
  }

  public boolean readsCertificates() {
    return certificateWarningDays != 0;
  }

  /// Why a check with this probe cannot have these expectations; empty if it can.
  Optional<String> fault(Probe probe) {
    if (probe.type() != Probe.Type.HTTP) {
      return statuses.isEmpty() && !readsBody() && !readsCertificates()
          ? Optional.empty()
          : Optional.of(
              "ExpectStatus, ExpectBody, RejectBody and CertificateWarningDays can only be set for"
                  + " HTTP checks");
    } else if (statuses.size() > MAX_STATUSES
        || statuses.stream().anyMatch(code -> code < 100 || code > 599)) {
      return Optional.of("ExpectStatus must be at most " + MAX_STATUSES + " codes from 100 to 599");
    } else if (readsBody() && probe.method().equals("HEAD")) {
      return Optional.of("ExpectBody and RejectBody cannot be set for the method HEAD");
    } else if (certificateWarningDays < 0 || certificateWarningDays > MAX_WARNING_DAYS) {
      return Optional.of("CertificateWarningDays must be from 0 to " + MAX_WARNING_DAYS);
    } else if (readsCertificates() && !Ascii.lower(probe.url()).startsWith("https://")) {
      return Optional.of("CertificateWarningDays needs a URL that starts with https://");
    }
    return patternFault("ExpectBody", expectBody).or(() -> patternFault("RejectBody", rejectBody));
  }

  private static Optional<String> patternFault(String field, String pattern) {
    if (pattern.isEmpty()) {
      return Optional.empty();
    }
    try {
      if (pattern.length() > MAX_PATTERN_LENGTH || Regex.parse(pattern).cost() > MAX_PATTERN_COST) {
        return Optional.of(field + " is too large; use a shorter pattern or fewer repetitions");
      }
      return Optional.empty();
    } catch (Regex.Invalid e) {
      return Optional.of(field + " is not a valid pattern: " + e.getMessage());
    }
  }

  /// The status that the code of a response stands for.
  public CheckStatus statusOf(int code) {
    if (statuses.isEmpty() ? code / 100 == 2 : statuses.contains(code)) {
      return CheckStatus.PASSING;
    }
    return statuses.isEmpty() && code == 429 ? CheckStatus.WARNING : CheckStatus.CRITICAL;
  }

  /// Explains a code that does not pass; empty if the default codes apply.
  public Optional<String> statusProblem() {
    return statuses.isEmpty()
        ? Optional.empty()
        : Optional.of(
            statuses.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", "expected status ", "")));
  }

  /// The most work that [#bodyProblem] can take: the cost of the patterns times the body's length.
  public long searchWork(BodySample body) {
    return ((long) Regex.parse(expectBody).cost() + Regex.parse(rejectBody).cost()) * body.length();
  }

  /// Why a body fails; empty if it passes. This can take long, and must not run on an event loop.
  public Optional<String> bodyProblem(BodySample body) {
    try {
      return search(body);
    } catch (Regex.Invalid e) {
      return Optional.ofNullable(e.getMessage());
    }
  }

  private Optional<String> search(BodySample body) {
    String text = body.text();
    Optional<String> shortfall = body.shortfall().map(reason -> "body " + reason);
    if (!rejectBody.isEmpty() && matches(rejectBody, text)) {
      return Optional.of("body matches `" + rejectBody + "`");
    } else if (!expectBody.isEmpty() && !matches(expectBody, text)) {
      return Optional.of(
          shortfall.map(it -> it + ", and").orElse("body")
              + " does not match `"
              + expectBody
              + "`");
    }
    return rejectBody.isEmpty()
        ? Optional.empty()
        : shortfall.map(it -> it + ", and may match `" + rejectBody + "`");
  }

  /// Compiles the pattern for each search, so that idle checks hold no compiled programs.
  private static boolean matches(String pattern, String text) {
    return Regex.parse(pattern).find(text);
  }

  /// Warns about a certificate; empty if it is valid for long enough. The text has no countdown,
  /// because each new output is a write to the catalog.
  public Optional<String> certificateProblem(Instant expiry, Instant now) {
    if (expiry.isAfter(now.plus(Duration.ofDays(certificateWarningDays)))) {
      return Optional.empty();
    }
    return Optional.of(
        "certificate " + (expiry.isBefore(now) ? "expired" : "expires") + " at " + expiry);
  }
}
