package org.consulkv.telemetry.log;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.net.Ascii;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.engine.permission.ReadScope;
import org.consulkv.server.engine.permission.Resource;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/// Decides which parts of a log line a reader may see. Everything is hidden unless a rule here
/// shows it, so a new line, or one of a library, cannot reveal anything.
///
/// - Text that is a constant of the program is shown: usually the message.
/// - A detail about the agent itself is shown, and so is a number or a time.
/// - A detail that names an object needs permission to read all objects of that kind. A line does
///   not say enough to decide for a single one: it has the id of an instance, for example, and not
///   the name of its service.
/// - Any other text, such as an error or the output of a handler, can contain anything. It needs
///   permission to read everything, and `acl:write`, which protects the secrets of tokens.
///
/// Threading: immutable.
final class LogVisibility {
  static final String HIDDEN = "[hidden]";

  private static final Set<String> OF_AGENT =
      Stream.concat(
              Stream.of(Phase.values()).map(phase -> Ascii.lower(phase.name())),
              Stream.of(
                  "cluster",
                  "condition",
                  "datacenter",
                  "directory",
                  "duration",
                  "file",
                  "method",
                  "network",
                  "queues",
                  "request_id",
                  "signal",
                  "slowest_phase",
                  "status",
                  "task",
                  "watch_type"))
          .collect(Collectors.collectingAndThen(Collectors.toSet(), Collections::unmodifiableSet));

  /// These start the id of a key's own check. The key follows, or else the target, which may be its
  /// value.
  private static final List<String> KEY_CHECKS = List.of("key:", "key-check:");

  private final ReadScope reader;
  private final boolean readsAll;
  private final boolean showsAll;

  LogVisibility(ReadScope reader) {
    this.reader = reader;
    readsAll = reads(Resource.values());
    showsAll = readsAll && reader.readsSecrets();
  }

  boolean showsAll() {
    return showsAll;
  }

  /// Whether a message, or an argument of one, is shown.
  boolean shows(@Nullable Object text) {
    return showsAll() || isPlain(text) || (text instanceof String string && isConstant(string));
  }

  /// @param line all details of its line
  boolean shows(KeyValuePair detail, List<KeyValuePair> line) {
    return showsAll()
        || switch (detail.key) {
          case "key" -> reads(Resource.KEY);
          case "session" -> reads(Resource.SESSION);
          case "node", "member", "server", "leader", "follower" -> reads(Resource.NODE);
          case "service", "address", "port" -> reads(Resource.NODE, Resource.SERVICE);
          case "check" -> readsCheck(detail);
          case "output" -> line.stream().anyMatch(it -> it.key.equals("check") && readsCheck(it));
          case "name", "url" -> readsAll;
          default -> OF_AGENT.contains(detail.key) || isPlain(detail.value);
        };
  }

  private boolean readsCheck(KeyValuePair id) {
    return reads(Resource.NODE, Resource.SERVICE)
        && (KEY_CHECKS.stream().noneMatch(String.valueOf(id.value)::startsWith)
            || reads(Resource.KEY));
  }

  private boolean reads(Resource... resources) {
    return reader.includes(resources);
  }

  private static boolean isPlain(@Nullable Object value) {
    return value instanceof Number
        || value instanceof Boolean
        || value instanceof Enum<?>
        || value instanceof Duration
        || value instanceof Instant;
  }

  /// Constants are interned (JLS 3.10.5), and text that was built at run time is not. The copy
  /// keeps the test from interning the text itself.
  @SuppressWarnings("ReferenceEquality") // identity is the test
  private static boolean isConstant(String text) {
    return String.valueOf(text.toCharArray()).intern() == text;
  }
}
