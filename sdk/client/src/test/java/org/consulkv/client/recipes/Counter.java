package org.consulkv.client.recipes;

import org.consulkv.client.Kv;

/// Hands out rising numbers, each at most once.
public record Counter(Kv kv, String key) {
  public long next() {
    return Long.parseLong(
        kv.update(key, old -> Long.toString(Long.parseLong(old.orElse("0")) + 1)));
  }
}
