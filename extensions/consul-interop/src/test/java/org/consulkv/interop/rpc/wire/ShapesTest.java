package org.consulkv.interop.rpc.wire;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.mesh.ca.CaJson;
import org.consulkv.mesh.intention.IntentionJson;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.translation.DroppedFields;
import org.consulkv.server.format.translation.DroppedFields.Verdict;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.security.acl.AclJson;
import org.junit.jupiter.api.Test;

class ShapesTest {
  private static final Map<String, JsonType<?>> ANSWERS =
      Map.ofEntries(
          entry("Node", CatalogJson.NODE),
          entry("Service", CatalogJson.SERVICE),
          entry("Check", CatalogJson.CHECK),
          entry("CatalogRow", InstanceJson.FLAT),
          entry("Session", SessionJson.OF_CONSUL),
          entry("Query", QueryJson.QUERY),
          entry("Token", AclJson.TOKEN),
          entry("Policy", AclJson.POLICY),
          entry("Role", AclJson.ROLE),
          entry("AuthMethod", AclJson.AUTH_METHOD),
          entry("BindingRule", AclJson.BINDING_RULE),
          entry("Intention", IntentionJson.INTENTION),
          entry("Roots", CaJson.ROOTS),
          entry("CaConfig", CaJson.CONFIGURATION),
          entry("Autopilot", AutopilotJson.CONFIG));

  private final Set<String> dropped = new TreeSet<>();

  @Test
  void everyFieldOfTheApiHasAShapeOrAVerdict() {
    ANSWERS.forEach((name, type) -> compare(type, Shapes.of(name)));

    assertThat(dropped)
        .contains("Ports")
        .allMatch(name -> DroppedFields.toConsul(name).isPresent());
  }

  @Test
  void everyFieldThatOlderAgentsLackHasAVerdict() {
    for (String name : Shapes.names()) {
      Set<String> newer = paths(Shapes.withAllFields(name).orElseThrow());
      Set<String> older = paths(Shapes.of(name));
      newer.removeIf(path ->
          older.contains(path) || !older.contains(path.substring(0, path.lastIndexOf('.'))));

      assertThat(newer).as(name).allMatch(path -> verdict(path).isPresent());
    }
  }

  /// Fails for a new protective field without `@` and its release in shapes.txt.
  @Test
  void sendsOnlyTheProtectiveFieldsOfConsul110ToEveryAgent() {
    List<String> protective =
        Shapes.names().stream()
            .filter(name -> !name.endsWith(".request"))
            .flatMap(name -> paths(Shapes.of(name)).stream().map(path -> name + path))
            .filter(path -> verdict(path).orElse(Verdict.HARMLESS) != Verdict.HARMLESS)
            .toList();

    assertThat(protective)
        .isNotEmpty()
        .allMatch(path ->
            path.matches(
                "ingress-gateway\\.TLS|.*(Permissions?|Match|Definition)\\.HTTP|.*\\.(MaxTokenTTL|BindType)"
                    + "|.*Proxy\\.EnvoyExtensions"));
  }

  private static Optional<Verdict> verdict(String path) {
    return path.contains(".")
        ? DroppedFields.toConsul(path.substring(path.lastIndexOf('.') + 1))
        : Optional.empty();
  }

  /// All fields, as in `.Proxy.Mode`, and the empty path.
  private static Set<String> paths(Shape shape) {
    Set<String> paths = new TreeSet<>(Set.of(""));
    switch (shape) {
      case Shape.Scalar _ -> {}
      case Shape.Nilable(Shape inner) -> paths.addAll(paths(inner));
      case Shape.ListOf(Shape each) -> paths.addAll(paths(each));
      case Shape.MapOf(Shape each) -> paths.addAll(paths(each));
      case Shape.Struct struct ->
          struct
              .fields()
              .forEach((name, field) -> paths(field).forEach(path -> paths.add("." + name + path)));
    }
    return paths;
  }

  private void compare(JsonType<?> type, Shape shape) {
    if (shape instanceof Shape.Nilable(Shape inner)) {
      compare(type, inner);
    } else if (type instanceof JsonType.Converted<?, ?> converted) {
      compare(converted.base(), shape);
    } else if (type instanceof JsonType.ListOf<?> list
        && shape instanceof Shape.ListOf(Shape each)) {
      compare(list.element(), each);
    } else if (type instanceof JsonType.MapOf<?> map && shape instanceof Shape.MapOf(Shape each)) {
      compare(map.element(), each);
    } else if (type instanceof JsonMapping<?> mapping && shape instanceof Shape.Struct struct) {
      for (var field : mapping.fields()) {
        Shape known = struct.fields().get(field.name());
        if (known != null) {
          compare(field.type(), known);
        } else if (!field.has(FieldOption.FILTER_ONLY) && !field.has(FieldOption.INPUT_ONLY)) {
          dropped.add(field.name());
        }
      }
    }
  }
}
