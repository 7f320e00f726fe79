package org.consulkv.state.radix;

/// Part of one version of a tree whose change can be watched.
public interface WatchPoint {

  /// Adds a watch.
  ///
  /// @return false if this part has already changed; then the caller must fire the watch
  boolean register(Watch watch);
}
