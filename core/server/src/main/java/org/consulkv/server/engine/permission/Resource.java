package org.consulkv.server.engine.permission;

import java.util.Collections;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.jspecify.annotations.Nullable;

/// A kind of object that rules protect.
public enum Resource {
  ACL("acl", false),
  /// The agent of a node, by the node's name.
  AGENT("agent", true),
  EVENT("event", true),
  /// Intentions by their destination. Rules for services grant access to them.
  INTENTION("intention", true),
  KEY("key", true),
  /// The names and statuses of all keys in the activity log, without values or outputs.
  KEY_STATUS("key_status", false),
  KEYRING("keyring", false),
  MESH("mesh", false),
  NODE("node", true),
  OPERATOR("operator", false),
  PEERING("peering", false),
  /// Prepared queries.
  QUERY("query", true),
  SERVICE("service", true),
  /// Sessions by the name of their node.
  SESSION("session", true);

  private static final Map<String, Resource> BY_WORD =
      Stream.of(values())
          .collect(
              Collectors.collectingAndThen(
                  Collectors.toMap(Resource::word, Function.identity()),
                  Collections::unmodifiableMap));

  private final String word;
  private final boolean named;

  Resource(String word, boolean named) {
    this.word = word;
    this.named = named;
  }

  /// Its name in the API.
  public String word() {
    return word;
  }

  /// Whether rules and permission checks name one of several; otherwise there is only one.
  public boolean isNamed() {
    return named;
  }

  /// Whether all spellings of a [FoldedName] are one resource. Keys and events are found by their
  /// exact bytes, so their rules are exact, too.
  public boolean foldsNames() {
    return named && this != KEY && this != EVENT;
  }

  /// The resource with this name in the API; null if there is none.
  public static @Nullable Resource find(String word) {
    return BY_WORD.get(word);
  }
}
