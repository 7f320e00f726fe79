package org.consulkv.faults.kv;

/// A key-value entry as the API returns it.
public record Entry(String key, String value, long createIndex, long modifyIndex) {
  public Entry withValue(String other) {
    return new Entry(key, other, createIndex, modifyIndex);
  }
}
