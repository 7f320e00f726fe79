package org.consulkv.state.txn;

import java.util.Optional;

/// The kind of a transaction's operation on a node, service or check.
public enum CatalogVerb {
  GET("get", false),
  SET("set", true),
  CAS("cas", true),
  DELETE("delete", true),
  DELETE_CAS("delete-cas", true);

  private final String word;
  private final boolean writes;

  CatalogVerb(String word, boolean writes) {
    this.word = word;
    this.writes = writes;
  }

  public boolean writes() {
    return writes;
  }

  public static Optional<CatalogVerb> parse(String word) {
    for (CatalogVerb verb : values()) {
      if (verb.word.equals(word)) {
        return Optional.of(verb);
      }
    }
    return Optional.empty();
  }
}
