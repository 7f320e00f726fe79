package org.consulkv.state.catalog;

/// The place where a node or a service instance runs. Text is empty if it is not given.
public record Locality(String region, String zone) {
  public static final Locality NONE = new Locality("", "");
}
