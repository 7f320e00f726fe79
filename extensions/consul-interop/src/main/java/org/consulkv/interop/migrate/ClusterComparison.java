package org.consulkv.interop.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.SessionCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Compares two clusters through their HTTP APIs, so that the result does not depend on the
/// conversion of snapshots. It skips what following omits on purpose: sessions with everything that
/// ends with them, and cluster membership.
///
/// Threading: confined to one thread.
final class ClusterComparison {
  private static final int MAX_PRINTED = 20;
  private static final List<String> CONFIG_KINDS =
      List.of(
          "service-defaults",
          "proxy-defaults",
          "service-router",
          "service-splitter",
          "service-resolver",
          "ingress-gateway",
          "terminating-gateway",
          "mesh");

  /// @param id the fields that identify an entry
  /// @param fields the fields to compare, which all releases of Consul report alike
  private record Kind(String name, List<String> id, List<String> fields) {
    static Kind of(String name, String id, String fields) {
      return new Kind(name, List.of(id.split(" ", -1)), List.of(fields.split(" ", -1)));
    }

    String idOf(JsonObject entry) {
      return id.stream().map(entry::text).collect(Collectors.joining("/"));
    }
  }

  private static final Kind KEY = Kind.of("key", "Key", "Value Flags LockIndex CreateIndex");
  private static final Kind SERVICE =
      Kind.of(
          "service",
          "Node ServiceID",
          "ServiceName ServiceKind ServiceTags ServiceAddress ServicePort ServiceMeta"
              + " ServiceWeights ServiceTaggedAddresses ModifyIndex");
  private static final Kind CONFIG_ENTRY =
      Kind.of("configuration entry", "Kind Name", "ModifyIndex");
  private static final List<Map.Entry<String, Kind>> LISTS =
      List.of(
          Map.entry("/v1/catalog/nodes", Kind.of("node", "Node", "Address TaggedAddresses Meta")),
          Map.entry(
              "/v1/health/state/any", Kind.of("check", "Node CheckID", "Name Status ServiceID")),
          Map.entry(
              "/v1/query",
              Kind.of("prepared query", "ID", "Name Service Template DNS ModifyIndex")),
          Map.entry(
              "/v1/connect/intentions",
              Kind.of("intention", "SourceName DestinationName", "Action Permissions")),
          Map.entry(
              "/v1/acl/tokens",
              Kind.of(
                  "token",
                  "AccessorID",
                  "Policies Roles ServiceIdentities NodeIdentities TemplatedPolicies Local"
                      + " ModifyIndex")),
          Map.entry("/v1/acl/policies", Kind.of("policy", "ID", "Name Datacenters Hash")),
          Map.entry(
              "/v1/acl/roles",
              Kind.of(
                  "role",
                  "ID",
                  "Name Policies ServiceIdentities NodeIdentities TemplatedPolicies ModifyIndex")),
          Map.entry("/v1/acl/auth-methods", Kind.of("auth method", "Name", "Type ModifyIndex")),
          Map.entry(
              "/v1/acl/binding-rules",
              Kind.of("binding rule", "ID", "AuthMethod Selector BindType BindName BindVars")));

  /// Each release has its own rules for these policies, and old ones lack the second.
  private static final Set<String> BUILT_IN_POLICIES =
      Set.of("00000000-0000-0000-0000-000000000001", "00000000-0000-0000-0000-000000000002");

  private final Client source;
  private final Client target;
  private final Terminal terminal;
  private final Progress progress;
  private final Set<String> members = new TreeSet<>(FoldedName.ORDER);
  private long compared;
  private long differences;

  ClusterComparison(Client source, Client target, Terminal terminal, Progress progress) {
    this.source = source;
    this.target = target;
    this.terminal = terminal;
    this.progress = progress;
  }

  /// Prints the differences, and returns whether there are none.
  boolean run() {
    progress.step("Comparing");
    for (JsonObject member : target.get("/v1/agent/members").sendOk().objects()) {
      if (member.number("Status") == 1) {
        members.add(member.text("Name"));
      }
    }
    LISTS.forEach(list -> compareLists(list.getKey(), list.getValue()));
    Set<String> services = serviceNames(source);
    services.addAll(serviceNames(target));
    services.forEach(
        name -> compareLists("/v1/catalog/service/" + PercentEncoding.path(name), SERVICE));
    CONFIG_KINDS.forEach(kind -> compareLists("/v1/config/" + kind, CONFIG_ENTRY));
    compareKeys();
    terminal.print("Compared: entries=" + compared + " differences=" + differences);
    return differences == 0;
  }

  /// The names of all services except `consul`.
  static Set<String> serviceNames(Client client) {
    Set<String> names = new TreeSet<>(client.get("/v1/catalog/services").sendOk().object().names());
    names.remove("consul");
    return names;
  }

  /// False if nothing was found, or if the cluster does not have the feature.
  ///
  /// @throws ClientError for other errors
  static boolean hasContent(Response response) {
    if (response.status() == 200 || response.status() == 404) {
      return response.status() == 200;
    }
    ClientError error = response.unexpected();
    if (!Set.of(FailureKind.ACL_DISABLED, FailureKind.DISABLED, FailureKind.EXCLUDED)
        .contains(error.kind())) {
      throw error;
    }
    return false;
  }

  private void compareLists(String path, Kind kind) {
    Optional<Map<String, JsonObject>> old = entries(source, path, kind);
    if (old.isPresent()) {
      Map<String, JsonObject> copies = entries(target, path, kind).orElseGet(TreeMap::new);
      old.get().forEach((id, entry) -> compare(kind, id, entry, copies.remove(id)));
      copies.forEach((id, copy) -> compare(kind, id, null, copy));
    }
  }

  private Optional<Map<String, JsonObject>> entries(Client client, String path, Kind kind) {
    try (Response response = client.get(path).send()) {
      if (!hasContent(response)) {
        return Optional.empty();
      }
      // Before Consul 1.9, intentions can spell the same destination in different cases.
      Map<String, JsonObject> entries =
          kind.name().equals("intention") ? new TreeMap<>(FoldedName.ORDER) : new TreeMap<>();
      for (JsonObject entry = next(response); entry != null; entry = next(response)) {
        if (!isSkipped(entry)) {
          var relevant = new JsonObject();
          for (String field : kind.fields()) {
            relevant = relevant.put(field, entry.get(field));
          }
          entries.put(kind.idOf(entry), relevant);
        }
      }
      return Optional.of(entries);
    }
  }

  private boolean isSkipped(JsonObject entry) {
    return members.contains(entry.text("Node"))
        || entry.text("CheckID").equals("serfHealth")
        || !entry.text("Session").isEmpty()
        || BUILT_IN_POLICIES.contains(entry.text("ID"));
  }

  /// Both clusters list keys in the order of their bytes.
  private void compareKeys() {
    progress.step("Comparing", Progress.Unit.KEYS, Progress.UNKNOWN);
    Map<String, Boolean> deleting = SessionCalls.deleteKeys(source);
    try (Response oldKeys = KvCalls.list(source, "").send();
        Response newKeys = KvCalls.list(target, "").send()) {
      JsonObject copy = next(newKeys);
      for (JsonObject old = next(oldKeys); old != null; old = next(oldKeys)) {
        progress.add(1);
        String key = old.text("Key");
        for (;
            copy != null
                && Arrays.compareUnsigned(copy.text("Key").getBytes(UTF_8), key.getBytes(UTF_8))
                    < 0;
            copy = next(newKeys)) {
          compare(KEY, copy.text("Key"), null, copy);
        }
        if (copy != null && copy.text("Key").equals(key)) {
          compare(KEY, key, old, copy);
          copy = next(newKeys);
        } else if (!deleting.getOrDefault(old.text("Session"), false)) {
          compare(KEY, key, old, null);
        }
      }
      for (; copy != null; copy = next(newKeys)) {
        compare(KEY, copy.text("Key"), null, copy);
      }
    }
  }

  private static @Nullable JsonObject next(Response list) {
    return hasContent(list) && list.nextElement() instanceof JsonObject entry ? entry : null;
  }

  private void compare(Kind kind, String id, @Nullable JsonObject old, @Nullable JsonObject copy) {
    compared++;
    String difference;
    if (old == null || copy == null) {
      difference = old == null ? "only in the new cluster" : "only in the old cluster";
    } else {
      List<String> fields =
          kind.fields().stream()
              .filter(field -> !canonical(old.get(field)).equals(canonical(copy.get(field))))
              .toList();
      if (fields.isEmpty()) {
        return;
      }
      difference = "differs in " + String.join(", ", fields);
    }
    differences++;
    if (differences <= MAX_PRINTED) {
      terminal.print("  " + kind.name() + " " + Quoting.go(id) + ": " + difference);
    }
  }

  /// Returns a comparable form in which absent and zero values are the same empty text, because
  /// releases differ in which they show.
  private static Object canonical(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      Map<String, Object> fields = new TreeMap<>();
      object.names().forEach(name -> fields.put(name, canonical(object.get(name))));
      fields.values().removeIf(""::equals);
      return fields.isEmpty() ? "" : fields;
    }
    if (value instanceof List<?> list) {
      return list.isEmpty() ? "" : list.stream().map(ClusterComparison::canonical).toList();
    }
    String text = JsonObject.textOf(value);
    return !(value instanceof String) && (text.equals("0") || text.equals("false")) ? "" : text;
  }
}
