package org.consulkv.node.event;

import static org.consulkv.server.error.ApiException.refused;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.consulkv.ports.RegexLimits;
import org.consulkv.server.error.ApiException;

/// Decides whether an event is for this node. The regular expressions have RE2's syntax and match
/// any part of a name.
final class EventFilter {
  private final Pattern node;
  private final Pattern service;
  private final Pattern tag;
  private final boolean needsService;

  private EventFilter(Pattern node, Pattern service, Pattern tag, boolean needsService) {
    this.node = node;
    this.service = service;
    this.tag = tag;
    this.needsService = needsService;
  }

  /// @throws ApiException if an expression is malformed, or if there is a filter for tags without
  ///   one for services
  static EventFilter of(UserEvent event) {
    if (!event.tagFilter().isEmpty() && event.serviceFilter().isEmpty()) {
      throw refused("Cannot provide tag filter without service filter");
    }
    return new EventFilter(
        compile("node", event.nodeFilter()),
        compile("service", event.serviceFilter()),
        compile("tag", event.tagFilter()),
        !event.serviceFilter().isEmpty());
  }

  private static Pattern compile(String what, String expression) {
    try {
      RegexLimits.check(expression);
      return Pattern.compile(expression);
    } catch (PatternSyntaxException | RegexLimits.Exceeded e) {
      throw refused("Invalid " + what + " filter: " + e.getMessage());
    }
  }

  /// @param services the node's services by name, with the tags of each
  boolean matches(String nodeName, Map<String, ? extends Collection<String>> services) {
    if (!node.matcher(nodeName).find()) {
      return false;
    }
    return !needsService
        || services.entrySet().stream()
            .anyMatch(one -> service.matcher(one.getKey()).find() && tagged(one.getValue()));
  }

  private boolean tagged(Collection<String> tags) {
    return tag.pattern().isEmpty()
        || List.copyOf(tags).stream().anyMatch(one -> tag.matcher(one).find());
  }
}
