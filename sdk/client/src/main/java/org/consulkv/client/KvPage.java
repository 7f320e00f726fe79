package org.consulkv.client;

import java.util.List;
import java.util.Optional;

/// One page of a list. Concurrent writes never make pages repeat or skip a key that exists all the
/// time.
///
/// ```java
/// Optional<String> cursor = Optional.of("");
/// while (cursor.isPresent()) {
///   KvPage page = consul.kv().list("orders/", 100, cursor.get());
///   page.entries().forEach(order -> System.out.println(order.text()));
///   cursor = page.nextCursor();
/// }
/// ```
///
/// @param entries ordered by key
/// @param nextCursor continues the list with [Kv#list(String, int, String)]; empty on the last page
public record KvPage(List<KvEntry> entries, Optional<String> nextCursor) {
  /// Copies the list.
  public KvPage {
    entries = List.copyOf(entries);
  }
}
