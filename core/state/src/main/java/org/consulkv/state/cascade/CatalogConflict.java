package org.consulkv.state.cascade;

/// A change that the catalog refuses, with Consul's error message. Whoever catches it rolls back
/// what was changed before.
public final class CatalogConflict extends Exception {
  CatalogConflict(String message) {
    super(message, null, false, false);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
