package org.consulkv.server.engine.operation;

import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// One evaluation of a [Read]. It has no caller, because callers share the result.
///
/// Threading: confined to the evaluation.
public final class ReadContext {
  private final Snapshot snapshot;
  private final WatchSet watches;
  private final @Nullable Authorizer authorizer;
  private final Components components;
  private boolean hidden;

  ReadContext(
      Snapshot snapshot, WatchSet watches, @Nullable Authorizer authorizer, Components components) {
    this.snapshot = snapshot;
    this.watches = watches;
    this.authorizer = authorizer;
    this.components = components;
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

  /// One of the server's [Components].
  public <T> T component(Class<T> type) {
    return components.get(type);
  }
}
