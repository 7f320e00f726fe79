package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;

/// Stands in for the kubelet and the cluster's DNS: runs the pods of the namespace `consul` as
/// processes with their arguments and volumes, and reports the results of their probes.
///
/// There are no containers. A pod has a loopback address, on which all its ports listen, and a
/// directory in place of `/consul`. DNS lags: it has a pod's new address only when that has
/// started. The name of a service with a cluster IP stands for one of its ready pods.
///
/// Threading: confined to the thread of the test.
final class FakeKubelet implements AutoCloseable {
  static final String NAMESPACE = "/api/v1/namespaces/consul/";

  private final KubernetesControlPlane kubernetes;
  private final Path folder;
  private final HttpClient probes;
  private final Map<String, Pod> pods = new TreeMap<>();
  private final Map<String, String> dns = new TreeMap<>();
  private final Map<String, String> reserved = new HashMap<>();
  private final String network;
  private int lastHost;

  /// A pod whose process was started.
  static final class Pod {
    final String name;
    final String address;

    /// The directory that stands for `/`.
    final Path root;

    private final JsonNode resource;
    private final Integration.Program program;
    private boolean started;
    private String reported = "";

    private Pod(JsonNode resource, String address, Path root, Integration.Program program) {
      this.name = resource.at("/metadata/name").asText();
      this.address = address;
      this.root = root;
      this.resource = resource;
      this.program = program;
    }

    boolean isReady() {
      return reported.equals("True");
    }

    boolean hasSucceeded() {
      return !program.process().isAlive() && program.process().exitValue() == 0;
    }

    String log() {
      return program.output();
    }

    private boolean matches(JsonNode selector) {
      return resource.at("/metadata/labels").properties().containsAll(selector.properties());
    }
  }

  FakeKubelet(KubernetesControlPlane kubernetes, Path folder)
      throws IOException, GeneralSecurityException {
    this.kubernetes = kubernetes;
    this.folder = folder;
    int unique = FreePort.next();
    network = "127." + unique / 256 + "." + unique % 256 + ".";
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null); // as a kubelet
    probes = HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
    writeDns();
    Path consul = Files.createDirectories(folder.resolve("bin")).resolve("consul");
    Files.writeString(consul, "#!/bin/sh\nexec '" + String.join("' '", java()) + "' \"$@\"\n");
    Files.setPosixFilePermissions(consul, PosixFilePermissions.fromString("rwx------"));
  }

  /// The started pods with these labels, by name.
  List<Pod> pods(JsonNode selector) {
    return pods.values().stream().filter(pod -> pod.matches(selector)).toList();
  }

  /// The started pods of a component of a Helm release, by name.
  List<Pod> pods(String release, String component) {
    return pods(
        JsonNodeFactory.instance
            .objectNode()
            .put("app.kubernetes.io/instance", release)
            .put("app.kubernetes.io/component", component));
  }

  /// The value of `PATH` for scripts: it has `consul` and the programs of the tests.
  String path() {
    return folder + "/bin:" + Programs.directory() + "/bin:" + System.getenv("PATH");
  }

  /// Stops the pods that were deleted, starts the new ones, and probes all.
  ///
  /// @param afterStop runs between the end of a process and the start of its replacement
  void sync(Consumer<Pod> afterStop) {
    Map<String, JsonNode> wanted = new TreeMap<>();
    get("pods").path("items").forEach(pod -> wanted.put(pod.at("/metadata/name").asText(), pod));
    List<Pod> deleted =
        pods.values().stream()
            .filter(pod -> !wanted.containsKey(pod.name) || isReplaced(pod, wanted.get(pod.name)))
            .toList();
    for (Pod pod : deleted) {
      pod.program.process().destroy();
      pod.program.process().onExit().join();
      pods.remove(pod.name);
    }
    deleted.forEach(afterStop);
    try {
      for (Map.Entry<String, JsonNode> pod : wanted.entrySet()) {
        if (!pods.containsKey(pod.getKey())) {
          String former = reserved.remove(pod.getKey());
          String address = former == null ? network + ++lastHost : former;
          pods.put(pod.getKey(), start(pod.getValue(), address));
        }
      }
      for (Pod pod : pods.values()) {
        if (pod.resource.at("/spec/restartPolicy").asText().equals("Always")) {
          report(pod);
        }
      }
      publishServices();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Kills all processes. All but one of the next pods get the former address of another.
  void cutPower() {
    List<Pod> all = List.copyOf(pods.values());
    for (int i = 1; i < all.size(); i++) {
      reserved.put(all.get(i - 1).name, all.get(i).address);
    }
    pods.values().forEach(pod -> pod.program.kill());
    pods.clear();
  }

  /// Runs a probe of a pod's container, such as `livenessProbe`.
  boolean passes(Pod pod, String probe) {
    JsonNode container = pod.resource.at("/spec/containers/0");
    JsonNode get = container.path(probe).path("httpGet");
    int port = named(container.path("ports"), get.path("port")).path("containerPort").asInt();
    String url =
        "%s://%s:%d%s"
            .formatted(get.path("scheme").asText(), pod.address, port, get.path("path").asText());
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .timeout(Duration.ofSeconds(container.path(probe).path("timeoutSeconds").asInt()))
            .build();
    return probes
        .sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .handle((response, _) -> response != null && response.statusCode() == 200)
        .join();
  }

  /// The directory of a persistent volume claim.
  Path disk(String claim) {
    return folder.resolve(claim);
  }

  String logs() {
    return pods.values().stream()
        .map(pod -> "\n\n" + pod.name + ":\n" + pod.program.output())
        .collect(Collectors.joining());
  }

  private static boolean isReplaced(Pod pod, JsonNode current) {
    return !current.at("/metadata/uid").equals(pod.resource.at("/metadata/uid"));
  }

  private Pod start(JsonNode resource, String address) throws IOException {
    String name = resource.at("/metadata/name").asText();
    JsonNode container = resource.at("/spec/containers/0");
    Path root = Files.createTempDirectory(folder, name);
    UnaryOperator<String> relocate = text -> text.replace("/consul/", root + "/consul/");
    for (JsonNode mount : container.path("volumeMounts")) {
      Path path = Path.of(root + mount.path("mountPath").asText());
      mount(named(resource.at("/spec/volumes"), mount.path("name")), path, relocate);
    }
    Map<String, String> fields = Map.of("metadata.name", name, "status.podIP", address);
    Map<String, String> environment = new HashMap<>();
    for (JsonNode variable : container.path("env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      String value = fields.getOrDefault(field, relocate.apply(variable.path("value").asText()));
      environment.put(variable.path("name").asText(), value);
    }
    List<String> command = new ArrayList<>();
    for (JsonNode argument : container.path("args")) {
      String text = relocate.apply(argument.asText());
      for (Map.Entry<String, String> variable : environment.entrySet()) {
        text = text.replace("$(" + variable.getKey() + ")", variable.getValue());
      }
      command.add(text);
    }
    // As the image's entry point, this runs other arguments as a program.
    if (command.getFirst().equals("agent")) {
      command.addAll(0, java());
      command.add("-client=" + address);
      command.add("-hcl=addresses { http = \"" + address + "\" }");
    }
    Path log = root.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("PATH", path());
    return new Pod(resource, address, root, new Integration.Program(builder.start(), log));
  }

  /// The command that stands for the program `consul`.
  private List<String> java() {
    return List.of(
        System.getProperty("java.home") + "/bin/java",
        "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        Main.class.getName());
  }

  /// Projected files are links into a hidden directory, as those of a kubelet.
  private void mount(JsonNode volume, Path path, UnaryOperator<String> relocate)
      throws IOException {
    Files.createDirectories(path.getParent());
    if (volume.has("persistentVolumeClaim")) {
      Path disk = disk(volume.at("/persistentVolumeClaim/claimName").asText());
      Files.createDirectories(disk.resolve("lost+found"));
      Files.createSymbolicLink(path, disk);
      return;
    }
    if (volume.has("emptyDir")) {
      Files.createDirectory(path);
      return;
    }
    Path hidden = Files.createDirectories(path.resolve("..data"));
    for (JsonNode source : volume.at("/projected/sources")) {
      for (Map.Entry<String, String> file : files(source).entrySet()) {
        Path target = hidden.resolve(file.getKey());
        Files.writeString(target, relocate.apply(file.getValue()));
        Files.createSymbolicLink(path.resolve(file.getKey()), path.relativize(target));
      }
    }
  }

  private Map<String, String> files(JsonNode source) {
    boolean secret = source.has("secret");
    JsonNode reference = source.path(secret ? "secret" : "configMap");
    String path = (secret ? "secrets/" : "configmaps/") + reference.path("name").asText();
    Map<String, String> files = new HashMap<>();
    for (Map.Entry<String, JsonNode> file : get(path).path("data").properties()) {
      String text = file.getValue().asText();
      files.put(file.getKey(), secret ? new String(Base64.getDecoder().decode(text), UTF_8) : text);
    }
    if (!reference.has("items")) {
      return files;
    }
    Map<String, String> selected = new HashMap<>();
    for (JsonNode item : reference.path("items")) {
      String key = item.path("key").asText();
      selected.put(item.path("path").asText(), Objects.requireNonNull(files.get(key), key));
    }
    return selected;
  }

  private void report(Pod pod) throws IOException {
    assertThat(pod.program.process().isAlive()).as(pod.program::output).isTrue();
    pod.started = pod.started || passes(pod, "startupProbe");
    String ready = pod.started && passes(pod, "readinessProbe") ? "True" : "False";
    if (!ready.equals(pod.reported)) {
      String status =
          """
          {'metadata':{'uid':'%s'},
           'status':{'phase':'Running','podIP':'%s','conditions':[{'type':'Ready','status':'%s'}]}}
          """
              .formatted(pod.resource.at("/metadata/uid").asText(), pod.address, ready);
      // The pod may have been deleted or replaced since it was listed.
      assertThat(kubernetes.send("PATCH", NAMESPACE + "pods/" + pod.name + "/status", status))
          .matches("(?s)(200|404|409|422) .*");
      pod.reported = ready;
    }
    String service = pod.resource.at("/spec/subdomain").asText();
    String host = pod.name + "." + service;
    if (pod.started
        && !service.isEmpty()
        && !pod.address.equals(dns.get(host))
        && publishes(service, pod)) {
      dns.put(host, pod.address);
      writeDns();
    }
  }

  private void publishServices() throws IOException {
    for (JsonNode service : get("services").path("items")) {
      if (!service.at("/spec/clusterIP").asText().equals("None")) {
        pods(service.at("/spec/selector")).stream()
            .filter(Pod::isReady)
            .findFirst()
            .ifPresent(pod -> dns.put(service.at("/metadata/name").asText(), pod.address));
      }
    }
    writeDns();
  }

  private boolean publishes(String service, Pod pod) {
    JsonNode spec = get("services/" + service).path("spec");
    return spec.path("clusterIP").asText().equals("None")
        && pod.matches(spec.path("selector"))
        && (pod.isReady() || spec.path("publishNotReadyAddresses").asBoolean());
  }

  private void writeDns() throws IOException {
    List<String> lines =
        dns.entrySet().stream().map(host -> host.getValue() + " " + host.getKey()).toList();
    Path written = Files.write(folder.resolve("hosts.new"), lines);
    Files.move(written, folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  JsonNode get(String path) {
    String answer = kubernetes.send("GET", NAMESPACE + path, "");
    assertThat(answer).startsWith("200 ");
    return Integration.json(answer.substring("200 ".length()));
  }

  static JsonNode named(JsonNode list, JsonNode name) {
    return list.valueStream()
        .filter(item -> item.path("name").equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    cutPower();
    probes.shutdownNow();
  }
}
