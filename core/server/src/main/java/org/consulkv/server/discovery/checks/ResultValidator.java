package org.consulkv.server.discovery.checks;

import java.util.Set;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.Check;

/// Validates the results of checks that callers send to the leader.
public final class ResultValidator {
  /// The length of the longest output, in UTF-16 units. It exceeds what a probe returns by default.
  public static final int MAX_OUTPUT_LENGTH = 6 * 1024;

  private static final Set<String> STATUSES = Set.of(Check.PASSING, Check.WARNING, Check.CRITICAL);

  private ResultValidator() {}

  public static void requireStatus(String status) {
    if (!STATUSES.contains(status)) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "Invalid status: must be passing, warning or critical");
    }
  }

  public static void requireShort(String output) {
    if (output.length() > MAX_OUTPUT_LENGTH) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid output of a check: longer than " + MAX_OUTPUT_LENGTH + " characters");
    }
  }
}
