package org.consulkv.server.engine.operation;

import org.consulkv.ports.Clock;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.PastAccess;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.jspecify.annotations.Nullable;

/// One evaluation of a [Read]. It has no caller, because callers share the result.
///
/// Threading: confined to the evaluation.
public final class ReadContext {
  private final Snapshot snapshot;
  private final WatchSet watches;
  private final @Nullable Authorizer authorizer;
  private final @Nullable PastAccess past;
  private final Engine engine;
  private boolean hidden;
  private boolean belowThreshold;

  ReadContext(
      Snapshot snapshot,
      WatchSet watches,
      @Nullable Authorizer authorizer,
      @Nullable PastAccess past,
      Engine engine) {
    this.past = past;
    this.snapshot = snapshot;
    this.watches = watches;
    this.authorizer = authorizer;
    this.engine = engine;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public WatchSet watches() {
    return watches;
  }

  /// The permissions to apply while reading. See [ResultFilter#whileReading].
  ///
  /// @throws IllegalStateException if the read declares no filter
  public Authorizer authorizer() {
    if (authorizer == null) {
      throw new IllegalStateException("a read that uses permissions must declare a filter");
    }
    return authorizer;
  }

  /// The former values of keys that the result may have.
  ///
  /// @throws IllegalStateException if the read does not declare [Read#readsPast]
  public PastAccess pastAccess() {
    if (past == null) {
      throw new IllegalStateException("a read of former values must declare that");
    }
    return past;
  }

  /// Whether the [#authorizer] may hide a part of the result.
  public boolean isRestricted() {
    return !authorizer().equals(Authorizer.UNRESTRICTED);
  }

  /// Reports that the result may lack something because of the [#authorizer].
  public void reportHidden() {
    hidden = true;
  }

  boolean hasHidden() {
    return hidden;
  }

  public HealthThresholds thresholds() {
    return engine.thresholds;
  }

  /// Reports that the result was not filtered by health, because of one of the [#thresholds].
  public void reportBelowThreshold() {
    belowThreshold = true;
  }

  /// Whether [#reportBelowThreshold] was called.
  public boolean isBelowThreshold() {
    return belowThreshold;
  }

  /// The timeline of the [#snapshot].
  public Timeline timeline() {
    return Timeline.of(engine.cluster.get(), snapshot);
  }

  /// For facts about the store itself. Read the state from [#snapshot].
  public Store store() {
    return engine.store;
  }

  /// The server's object of a capability; see [Capabilities#get].
  public <T> T capability(Class<T> type) {
    return engine.capabilities.get(type);
  }

  public AclSettings aclSettings() {
    return engine.aclSettings;
  }

  public Clock clock() {
    return engine.clock;
  }
}
