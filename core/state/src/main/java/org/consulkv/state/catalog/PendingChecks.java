package org.consulkv.state.catalog;

import java.util.List;

/// The checks of a registration that have had no result yet. Like Consul's, such a check is
/// critical without output, and so is one that has failed in silence. Only its agent can tell them
/// apart.
public record PendingChecks(List<String> ids) {
  public static final int MAX_CHECKS = CatalogCommand.Register.MAX_CHECKS;

  public PendingChecks {
    ids = List.copyOf(ids);
  }

  /// Whether the status and the output of a check leave it open if it has had a result.
  public static boolean isAmbiguous(Check check) {
    return check.status().equals(Check.CRITICAL) && check.output().isEmpty();
  }
}
