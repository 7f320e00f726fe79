package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;

/// The health that a lookup requires of instances. Every lookup decides with [#admits].
public enum HealthFilter implements InstanceSet.Admission {
  ANY,
  NOT_CRITICAL,
  PASSING;

  /// The filter of DNS and of prepared queries.
  public static HealthFilter of(boolean onlyPassing) {
    return onlyPassing ? PASSING : NOT_CRITICAL;
  }

  @Override
  public boolean admits(Health instance, boolean belowThreshold) {
    List<Check> checks = instance.checks();
    for (int i = 0; i < checks.size(); i++) {
      if (excludes(checks.get(i), belowThreshold)) {
        return false;
      }
    }
    return true;
  }

  /// Whether this check keeps its instance out of a lookup.
  public boolean excludes(Check check, boolean belowThreshold) {
    boolean fails =
        switch (this) {
          case ANY -> false;
          case NOT_CRITICAL -> check.status().equals(Check.CRITICAL);
          case PASSING -> !check.status().equals(Check.PASSING);
        };
    return fails && (!belowThreshold || Check.isMaintenance(check.id()));
  }
}
