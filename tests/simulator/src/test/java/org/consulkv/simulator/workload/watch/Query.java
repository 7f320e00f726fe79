package org.consulkv.simulator.workload.watch;

import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.simulator.workload.KeyValue;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import tools.jackson.databind.JsonNode;

/// A read that can be watched. It describes the rows of a reply, and computes those that a state
/// has for a token.
sealed interface Query {
  /// The path, and parameters that end with `?` or `&`.
  String target();

  /// Whether `?cached` has an effect.
  boolean isCacheable();

  /// How a stream of this query can send only the changes.
  Changes changes();

  /// @param readable tests the name of a key, a node or a service
  Content expected(Snapshot state, Predicate<String> readable);

  /// Returns the name and the description of an element of the reply.
  Map.Entry<String, String> row(JsonNode element);

  /// @param elements a JSON array; anything else counts as an empty one
  default Content parse(JsonNode elements) {
    return content(elements.valueStream().map(this::row));
  }

  private static Content content(Stream<Map.Entry<String, String>> rows) {
    return Content.of(rows.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  enum Changes {
    NONE,
    /// Each change exactly once.
    ALL,
    /// Rapid changes may be merged.
    MERGED
  }

  /// A key, or those below a prefix.
  record Keys(String name, Form form) implements Query {
    enum Form {
      ONE(""),
      PREFIX("recurse&"),
      NAMES("keys&"),
      ONE_PASSING("passing&"),
      PASSING("recurse&passing&");

      final String parameters;

      Form(String parameters) {
        this.parameters = parameters;
      }
    }

    @Override
    public String target() {
      return "/v1/kv/" + name + "?" + form.parameters;
    }

    @Override
    public boolean isCacheable() {
      return onlyPassing();
    }

    private boolean onlyPassing() {
      return form == Form.PASSING || form == Form.ONE_PASSING;
    }

    @Override
    public Changes changes() {
      return form == Form.PREFIX
          ? Changes.ALL
          : form == Form.PASSING ? Changes.MERGED : Changes.NONE;
    }

    @Override
    public Content expected(Snapshot state, Predicate<String> readable) {
      boolean isOne = form == Form.ONE || form == Form.ONE_PASSING;
      if (isOne && !readable.test(name)) {
        return Content.DENIED;
      }
      return content(
          state.prefix(KvTable.ID, Bytes.utf8(name), WatchSet.NONE).toList().stream()
              .filter(entry -> !isOne || entry.key().equals(Key.of(name)))
              .filter(entry -> !onlyPassing() || isPassing(state, entry))
              .map(this::row)
              .filter(row -> readable.test(row.getKey())));
    }

    private static boolean isPassing(Snapshot state, KvEntry entry) {
      return KeyHealthReader.of(state, WatchSet.NONE).health(entry.key()).isPassing();
    }

    private Map.Entry<String, String> row(KvEntry entry) {
      return row(entry.key().encoded().toUtf8(), entry.value().toUtf8(), entry.modifyIndex());
    }

    @Override
    public Map.Entry<String, String> row(JsonNode element) {
      KeyValue entry = KeyValue.of(element);
      return row(
          (element.isString() ? element : element.path("Key")).asString(),
          entry.value(),
          entry.modifyIndex());
    }

    private Map.Entry<String, String> row(String key, String value, long modifyIndex) {
      return Map.entry(key, form == Form.NAMES ? "" : value + "@" + modifyIndex);
    }
  }

  /// The checks of a node. Client agents have no view of them, and forward each request.
  record NodeChecks(String node) implements Query {
    @Override
    public String target() {
      return "/v1/health/node/" + node + "?";
    }

    @Override
    public boolean isCacheable() {
      return false;
    }

    @Override
    public Changes changes() {
      return Changes.NONE;
    }

    @Override
    public Content expected(Snapshot state, Predicate<String> readable) {
      return content(
          CatalogQueries.nodeChecks(state, WatchSet.NONE, node).value().stream()
              .filter(_ -> readable.test(node))
              .map(it -> Map.entry(it.id(), it.status() + " " + it.output())));
    }

    @Override
    public Map.Entry<String, String> row(JsonNode element) {
      return Map.entry(
          element.path("CheckID").asString(),
          element.path("Status").asString() + " " + element.path("Output").asString());
    }
  }

  /// The instances of a service.
  record Instances(String service, Endpoint endpoint) implements Query {
    enum Endpoint {
      HEALTH,
      PASSING,
      CATALOG
    }

    @Override
    public String target() {
      return (endpoint == Endpoint.CATALOG ? "/v1/catalog/service/" : "/v1/health/service/")
          + service
          + (endpoint == Endpoint.PASSING ? "?passing&" : "?");
    }

    @Override
    public boolean isCacheable() {
      return true;
    }

    @Override
    public Changes changes() {
      return endpoint == Endpoint.CATALOG ? Changes.NONE : Changes.MERGED;
    }

    @Override
    public Content expected(Snapshot state, Predicate<String> readable) {
      return content(
          CatalogQueries.health(state, WatchSet.NONE, service).value().stream()
              .filter(it -> readable.test(it.service().name()) && readable.test(it.node().name()))
              .filter(it -> endpoint != Endpoint.PASSING || isPassing(it))
              .map(this::row));
    }

    private static boolean isPassing(Health instance) {
      return instance.checks().stream().allMatch(it -> it.status().equals(Check.PASSING));
    }

    private Map.Entry<String, String> row(Health instance) {
      return row(
          instance.node().name() + "/" + instance.service().id(),
          instance.node().address() + ":" + instance.service().port(),
          instance.checks().stream().map(it -> it.id() + " " + it.status() + " " + it.output()));
    }

    @Override
    public Map.Entry<String, String> row(JsonNode element) {
      return endpoint == Endpoint.CATALOG
          ? row(
              texts(element, "/", "/Node", "/ServiceID"),
              texts(element, ":", "/Address", "/ServicePort"),
              Stream.empty())
          : row(
              texts(element, "/", "/Node/Node", "/Service/ID"),
              texts(element, ":", "/Node/Address", "/Service/Port"),
              element
                  .path("Checks")
                  .valueStream()
                  .map(it -> texts(it, " ", "/CheckID", "/Status", "/Output")));
    }

    private static String texts(JsonNode object, String separator, String... pointers) {
      return Stream.of(pointers)
          .map(pointer -> object.at(pointer).asString())
          .collect(Collectors.joining(separator));
    }

    private Map.Entry<String, String> row(String name, String address, Stream<String> checks) {
      return Map.entry(
          name, endpoint == Endpoint.CATALOG ? address : address + " " + checks.sorted().toList());
    }
  }
}
