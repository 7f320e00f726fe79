package org.consulkv.server.discovery.query;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.consulkv.limits.regex.Regex;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.FailoverTarget;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.jspecify.annotations.Nullable;

/// Validates and renders the templates of prepared queries. Regular expressions are limited to what
/// takes linear time, like those of Consul (RE2).
final class QueryTemplates {
  private static final String INVALID_TEMPLATE = "raft apply failed: failed compiling template: ";

  private QueryTemplates() {}

  /// @throws ApiException if the template can never be rendered
  static void check(PreparedQuery query) {
    Template template = query.template();
    if (!query.isTemplate()) {
      return;
    }
    if (!template.type().equals(Template.NAME_PREFIX_MATCH)) {
      throw refused(INVALID_TEMPLATE + "Bad Template.Type '" + template.type() + "'");
    }
    try {
      var _ = Regex.parse(template.regexp());
      var _ = fill(query, query.name(), List.of());
    } catch (Regex.Invalid e) {
      throw refused(INVALID_TEMPLATE + "Bad Regexp: " + e.getMessage());
    } catch (Interpolation.Malformed e) {
      throw refused(INVALID_TEMPLATE + "Bad format in Service: " + e.getMessage());
    }
  }

  /// Returns the query for a name: a template with its placeholders replaced, or the query itself.
  static PreparedQuery render(PreparedQuery query, String name) {
    try {
      return query.isTemplate() ? fill(query, name, groups(query, name)) : query;
    } catch (Regex.Invalid | Interpolation.Malformed e) {
      // The name is too long for it, or it was stored by a release with other limits.
      throw refused("the template of query " + query.id() + " is invalid: " + e.getMessage());
    }
  }

  /// Whether [#render] runs a regular expression, which it must not do on an event loop.
  static boolean hasRegex(PreparedQuery query) {
    return query.isTemplate() && !query.template().regexp().isEmpty();
  }

  private static List<String> groups(PreparedQuery query, String name) {
    if (!hasRegex(query)) {
      return List.of();
    }
    Regex regex = Regex.parse(query.template().regexp());
    if (!regex.isAffordableFor(name)) {
      throw refused("the name is too long for the Regexp of its template");
    }
    return regex.groups(name);
  }

  private static PreparedQuery fill(PreparedQuery query, String name, List<String> groups) {
    UnaryOperator<String> text = new Interpolation(query, name, groups);
    ServiceQuery target = query.service();
    return query.with(
        new ServiceQuery(
            text.apply(target.service()),
            failover(target.failover(), text),
            target.onlyPassing(),
            list(target.ignoreCheckIds(), text, false),
            text.apply(target.near()),
            list(target.tags(), text, query.template().removeEmptyTags()),
            map(target.nodeMeta(), text),
            map(target.serviceMeta(), text),
            target.connect()));
  }

  private static Failover failover(Failover failover, UnaryOperator<String> text) {
    List<FailoverTarget> targets = failover.targets();
    return new Failover(
        failover.nearestN(),
        list(failover.datacenters(), text, false),
        targets == null
            ? null
            : targets.stream()
                .map(each ->
                    new FailoverTarget(text.apply(each.peer()), text.apply(each.datacenter())))
                .toList());
  }

  private static @Nullable List<String> list(
      @Nullable List<String> texts, UnaryOperator<String> text, boolean removeEmpty) {
    return texts == null
        ? null
        : texts.stream().map(text).filter(one -> !removeEmpty || !one.isEmpty()).toList();
  }

  private static @Nullable Map<String, String> map(
      @Nullable Map<String, String> texts, UnaryOperator<String> text) {
    if (texts == null) {
      return null;
    }
    Map<String, String> filled = new LinkedHashMap<>();
    texts.forEach((key, value) -> filled.put(key, text.apply(value)));
    return filled;
  }
}
