package org.consulkv.autojoin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.base.text.FormEncoding;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.net.AddressFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Lists the addresses of the pods that run and are not marked as unready (`provider=k8s`).
final class KubernetesPods {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final String PORT_ANNOTATION = "consul.hashicorp.com/auto-join-port";
  private static final int MAX_PAGES = 100;

  private KubernetesPods() {}

  static List<String> addresses(AutoJoinEntry entry, Environment environment) throws IOException {
    KubernetesApi api = KubernetesApi.find(entry.get("kubeconfig"), environment);
    String namespace = entry.get("namespace").isEmpty() ? "default" : entry.get("namespace");
    Map<String, String> query = new TreeMap<>();
    query.put("labelSelector", entry.get("label_selector"));
    query.put("fieldSelector", entry.get("field_selector"));
    query.put("limit", "200");
    query.values().removeIf(String::isEmpty);
    List<String> addresses = new ArrayList<>();
    for (int page = 0; page < MAX_PAGES; page++) {
      JsonNode pods =
          api.get("/api/v1/namespaces/" + namespace + "/pods?" + FormEncoding.encode(query));
      for (JsonNode pod : pods.path("items")) {
        address(pod, entry.hostNetwork()).ifPresent(addresses::add);
      }
      String next = pods.at("/metadata/continue").asString("");
      if (next.isEmpty()) {
        break;
      }
      query.put("continue", next);
    }
    return addresses;
  }

  private static Optional<String> address(JsonNode pod, boolean hostNetwork) {
    JsonNode status = pod.path("status");
    String ip = status.path(hostNetwork ? "hostIP" : "podIP").asString("");
    if (ip.isEmpty() || !status.path("phase").asString("").equals("Running") || isUnready(status)) {
      return Optional.empty();
    }
    String annotation = pod.at("/metadata/annotations").path(PORT_ANNOTATION).asString("");
    if (annotation.isEmpty()) {
      return Optional.of(ip);
    }
    int port =
        annotation.matches("\\d{1,5}")
            ? Integer.parseInt(annotation)
            : namedPort(pod, annotation, hostNetwork);
    if (port == 0) {
      LOG.atWarn()
          .addKeyValue("pod", pod.at("/metadata/name").asString(""))
          .addKeyValue("port", annotation)
          .log("skipping a pod whose annotation auto-join-port names no port");
      return Optional.empty();
    }
    return Optional.of(AddressFormat.hostPort(ip, port));
  }

  private static boolean isUnready(JsonNode status) {
    return status
        .path("conditions")
        .valueStream()
        .anyMatch(condition ->
            condition.path("type").asString("").equals("Ready")
                && !condition.path("status").asString("").equals("True"));
  }

  /// Returns 0 if no container has such a port.
  private static int namedPort(JsonNode pod, String name, boolean hostNetwork) {
    return pod.at("/spec/containers")
        .valueStream()
        .flatMap(container -> container.path("ports").valueStream())
        .filter(port -> port.path("name").asString("").equals(name))
        .map(port ->
            port.path(hostNetwork && port.has("hostPort") ? "hostPort" : "containerPort").asInt(0))
        .findFirst()
        .orElse(0);
  }
}
