package org.consulkv.state.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.health.KeyHealth.CheckState;
import org.consulkv.state.health.KeyHealth.Role;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;

/// One uninterrupted period in which a check makes a key critical. Any change of the binding or of
/// the check's status ends it: the failures before and after are not equal.
///
/// @param bindingIndex the index at which the key was bound
/// @param checkId empty for the key's own check, and for a missing node
/// @param changeCount see [StatusHistory#count]
/// @param sinceMillis see [StatusHistory#sinceMillis]
/// @param minimum the least time after which it deletes a key; zero if the check has itself
///   reported it, and longer for what a restart or a restore also causes
public record KeyFailure(
    Key key,
    long bindingIndex,
    String node,
    String checkId,
    long changeCount,
    long sinceMillis,
    Duration minimum)
    implements Comparable<KeyFailure> {
  /// The least time after which a failure that no check has reported deletes a key.
  public static final Duration MIN_UNREPORTED = Duration.ofMinutes(5);

  /// Starts the output of an own check that its agent refuses. It says nothing about the target.
  public static final String CANNOT_RUN = "The agent cannot run this check: ";

  /// The least time for a named check without output. After a restart of its agent, its first probe
  /// may take a whole interval, which the catalog does not always know.
  private static final Duration MIN_WITHOUT_OUTPUT = Duration.ofDays(1);

  /// Returns the failures that may delete the key. There are none during maintenance, in which
  /// checks are expected to fail.
  public static List<KeyFailure> of(StateView view, BoundKey bound, KeyHealth health) {
    if (health.deleteAfter().isZero()
        || health.checks().stream().anyMatch(KeyFailure::isMaintenance)) {
      return List.of();
    }
    List<KeyFailure> failures = new ArrayList<>();
    for (CheckState check : health.checks()) {
      if (check.status().equals(Check.CRITICAL)) {
        Optional<Duration> minimum =
            check.role() == Role.OWN ? ofOwn(view, bound, check) : ofCatalog(view, check);
        minimum.ifPresent(it -> failures.add(of(bound, check, it)));
      }
    }
    return Collections.unmodifiableList(failures);
  }

  private static KeyFailure of(BoundKey bound, CheckState check, Duration minimum) {
    StatusHistory history = check.history();
    return new KeyFailure(
        bound.key(),
        bound.index(),
        check.node(),
        check.id(),
        history.count(),
        history.sinceMillis(),
        minimum);
  }

  private static boolean isMaintenance(CheckState check) {
    return !check.missing()
        && (check.id().equals(Check.NODE_MAINTENANCE)
            || check.id().startsWith(Check.SERVICE_MAINTENANCE));
  }

  /// Returns the [#minimum]; empty if the failure does not count.
  private static Optional<Duration> ofOwn(StateView view, BoundKey bound, CheckState check) {
    boolean excused =
        view.first(BindingTables.OUTPUT_ID, bound.key(), WatchSet.NONE)
            .filter(row -> isInconclusive(row.output()))
            .isPresent();
    boolean suspended = bound.ownId().isEmpty();
    if (excused || suspended) {
      return Optional.empty();
    }
    return view.first(BindingTables.STATUS_ID, bound.key(), WatchSet.NONE)
        .map(row -> check.missing() ? MIN_UNREPORTED : reportedAt(view, row.index()));
  }

  /// As [#ofOwn].
  private static Optional<Duration> ofCatalog(StateView view, CheckState state) {
    var id = new NodeScopedId(state.node(), state.id());
    Check check = view.first(CatalogTables.CHECK_ID, id, WatchSet.NONE).orElse(null);
    if (check == null || state.missing() || check.id().equals(Check.SERF_HEALTH)) {
      return Optional.of(MIN_UNREPORTED);
    }
    if (isExcused(check.output())) {
      return Optional.empty();
    }
    Optional<Duration> reported = Optional.of(reportedAt(view, check.modifyIndex()));
    if (!check.output().isEmpty() || check.type().isEmpty()) {
      return reported; // checks without a type are written by other programs
    }
    // An agent registers its checks as critical and without output, also after a restart. A TTL
    // check keeps its status then. Before its first heartbeat it may be in a grace period, and it
    // has an output once it expires.
    return check.type().equals("ttl")
        ? reported.filter(_ -> state.history().count() > 1)
        : Optional.of(MIN_WITHOUT_OUTPUT);
  }

  /// Whether a critical result that the cluster has determined itself proves no failure of the
  /// target, and so removes nothing.
  public static boolean isInconclusive(String output) {
    return isExcused(output) || output.startsWith(CANNOT_RUN);
  }

  private static boolean isExcused(String output) {
    return GraceOutput.matches(output) || PresenceOutput.matches(output);
  }

  /// A restored result may be outdated, and its agent needs time to correct it.
  private static Duration reportedAt(StateView view, long index) {
    return index < view.restoreIndex() ? MIN_UNREPORTED : Duration.ZERO;
  }

  /// The time after which this failure deletes a key with this binding.
  public Duration limit(Binding binding) {
    if (minimum.isZero()) {
      return binding.deleteAfter();
    }
    Binding.OwnCheck own = binding.own();
    Duration grace = own == null ? Duration.ZERO : own.gracePeriod();
    return Collections.max(List.of(binding.deleteAfter(), minimum.plus(grace)));
  }

  @Override
  public int compareTo(KeyFailure other) {
    return OrderedKey.compare(this, other);
  }
}
