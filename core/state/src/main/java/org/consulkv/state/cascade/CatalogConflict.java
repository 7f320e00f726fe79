package org.consulkv.state.cascade;

/// A change that the catalog refuses, with Consul's error message. The code that catches it must
/// roll back the earlier changes of the command.
public final class CatalogConflict extends Exception {
  CatalogConflict(String message) {
    super(message, null, false, false);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
