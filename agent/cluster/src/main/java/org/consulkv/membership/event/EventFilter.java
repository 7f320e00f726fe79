package org.consulkv.membership.event;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.Collection;
import java.util.Map;
import org.consulkv.limits.regex.Regex;
import org.consulkv.server.engine.error.ApiException;

/// Decides whether an event is for this node. The regular expressions have RE2's syntax and match
/// any part of a name.
final class EventFilter {
  private final Regex node;
  private final Regex service;
  private final Regex tag;
  private final boolean needsService;

  private EventFilter(Regex node, Regex service, Regex tag, boolean needsService) {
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
        parse("node", event.nodeFilter()),
        parse("service", event.serviceFilter()),
        parse("tag", event.tagFilter()),
        !event.serviceFilter().isEmpty());
  }

  private static Regex parse(String what, String expression) {
    try {
      return Regex.parse(expression);
    } catch (Regex.Invalid e) {
      throw refused("Invalid " + what + " filter: " + e.getMessage());
    }
  }

  /// @param services the node's services by name, with the tags of each
  boolean matches(String nodeName, Map<String, ? extends Collection<String>> services) {
    if (!finds(node, nodeName)) {
      return false;
    }
    return !needsService
        || services.entrySet().stream()
            .anyMatch(one -> finds(service, one.getKey()) && tagged(one.getValue()));
  }

  private boolean tagged(Collection<String> tags) {
    return tag.cost() == 0 || tags.stream().anyMatch(one -> finds(tag, one));
  }

  private static boolean finds(Regex regex, String name) {
    return regex.cost() == 0 || (regex.isAffordableFor(name) && regex.find(name));
  }
}
