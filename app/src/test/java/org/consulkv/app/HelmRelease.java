package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.app.KubernetesNode.Pod;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;

/// The release `consul` in the namespace `consul`, installed and operated with the commands of
/// docs/guides/kubernetes.md. That namespace admits only pods that meet the restricted Pod Security
/// Standard. The namespace `apps` is for applications.
///
/// As an extension, it empties both namespaces before and after a test class, and prints the state
/// of the cluster after a failure. With `-Dkubernetes.keep`, the last installation stays.
///
/// Threading: confined to the thread of the test.
final class HelmRelease implements BeforeAllCallback, AfterTestExecutionCallback, AfterAllCallback {
  /// The image that `tests/kubernetes/cluster load` provides.
  static final String IMAGE = "--set image.repository=registry.example.com/consul-kv";

  /// Lets more than three servers fit on a node with two processors.
  static final String SMALL = "--set server.resources.requests.cpu=50m";

  static final String UPGRADE =
      "helm upgrade consul share/helm/consul-kv -n consul --reset-then-reuse-values ";

  private static final Path GUIDE = Path.of("../docs/guides/kubernetes.md");
  private static final Path FOLDER = Path.of("target/kubernetes").toAbsolutePath();
  private static final Path MANIFESTS = Path.of("src/test/helm").toAbsolutePath();

  final KubernetesNode node = new KubernetesNode(FOLDER);

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    Files.createDirectories(FOLDER);
    reset();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      System.out.println(node.attempt(". '" + MANIFESTS.resolve("describe.sh") + "'").output());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (System.getProperty("kubernetes.keep") == null) {
      deleteNamespaces();
    }
  }

  /// Replaces the namespaces and the working directory by empty ones.
  void reset() {
    deleteNamespaces();
    node.addVolumes(10);
    node.run(
        """
        find . -mindepth 1 ! -name command.log -delete
        kubectl create namespace apps
        kubectl create namespace consul
        kubectl label namespace consul pod-security.kubernetes.io/enforce=restricted
        mkdir -p share/helm
        """);
    node.run("cp -RL '" + HelmValuesTest.CHART.toAbsolutePath() + "' share/helm");
    node.run("cp -R '" + MANIFESTS + "' manifests");
  }

  void deleteNamespaces() {
    // With pods in a namespace, its deletion would take their whole grace period.
    node.run(
        """
        for namespace in apps consul; do
          kubectl -n $namespace delete statefulsets,daemonsets,deployments,jobs --all --cascade=orphan
          kubectl -n $namespace delete replicasets --all --cascade=orphan
          kubectl -n $namespace delete pods --all --grace-period=1
        done
        kubectl delete namespace consul apps --ignore-not-found
        """);
    // The client.dataHostPath of the guide. The node has a /var/lib of its own.
    node.run("rm -rf /var/lib/consul-kv");
  }

  /// Installs the chart with further options, and waits until that many servers are voters.
  void install(int servers, String options) {
    startInstallation(options);
    awaitServers(servers);
  }

  /// Installs the chart with further options, and copies its secrets to the directory `secrets`.
  void startInstallation(String options) {
    assertThat(node.run(installCommand(options))).doesNotContain("Warning");
    node.run("rm -rf secrets\n" + guide("mkdir -m 700 secrets"));
  }

  static String installCommand(String options) {
    return guide("--create-namespace").strip() + " " + options;
  }

  /// Changes values, and waits until all servers run with them.
  void upgrade(String options) {
    node.run(UPGRADE + options);
    awaitRollout();
  }

  void awaitRollout() {
    node.run("kubectl -n consul rollout status statefulset/consul-server");
  }

  /// Waits until that many servers are ready, and they are the voters at their current addresses.
  void awaitServers(int count) {
    List<Pod> servers =
        node.await(
            count + " ready servers",
            this::servers,
            pods -> pods.size() == count && pods.stream().allMatch(Pod::isReady));
    List<String> expected =
        servers.stream().map(pod -> pod.name() + " " + pod.address() + ":8300 true").toList();
    String peers =
        curl(servers.getFirst(), "operator/raft/configuration")
            + " | jq -r '.Servers[] | \"\\(.Node) \\(.Address) \\(.Voter)\"' | sort";
    node.await(
        "the voters " + expected,
        () -> node.attempt(peers).output().lines().toList(),
        expected::equals);
  }

  List<Pod> servers() {
    return pods("consul", "server");
  }

  List<Pod> pods(String release, String component) {
    return node.pods(
        "consul",
        "app.kubernetes.io/instance=" + release + ",app.kubernetes.io/component=" + component);
  }

  /// Returns the command that sends a request below `/v1/` to a server, with the management token.
  /// It fails unless the status is 200.
  String curl(Pod server, String path) {
    return curl(server.address(), path);
  }

  private static String curl(String address, String path) {
    return "curl -sS --fail-with-body --max-time 30 --cacert secrets/ca.pem"
        + " -H \"X-Consul-Token: $(cat secrets/management.token)\""
        + (" --connect-to ::" + address + ":8501 'https://server.dc1.consul/v1/" + path + "'");
  }

  /// Like [#curl(Pod, String)], but through the Service.
  String curl(String path) {
    return curl(node.get("-n consul service consul").at("/spec/clusterIP").asString(), path);
  }

  JsonNode get(String path) {
    return Integration.json(node.run(curl(path)));
  }

  /// Writes a key through the Service, as soon as kube-proxy has routed that to ready servers.
  void put(String key, String value) {
    node.awaitSuccess(curl("kv/" + key) + " -X PUT -d " + value);
  }

  /// Asserts that every server has this value in its own copy of the data.
  void assertAllServersHave(String key, String value) {
    for (Pod server : servers()) {
      // The consistent read makes this server apply all acknowledged writes.
      node.run(curl(server, "kv/" + key + "?consistent"));
      assertThat(node.run(curl(server, "kv/" + key + "?raw&stale")))
          .as("%s on %s", key, server)
          .isEqualTo(value);
    }
  }

  /// Runs `consul` with the management token in the first server's pod.
  @CanIgnoreReturnValue
  String consul(String arguments) {
    return node.run(
        "kubectl -n consul exec consul-server-0 -c consul --"
            + " sh -c '. /consul/data/secure/cli.env && exec consul \"$@\"' consul "
            + arguments);
  }

  /// Gives the pods in `apps` the CA certificate, and a token with these options of `consul acl
  /// token create`, as the Secret `name`.
  void createApplicationSecret(String name, String options) {
    String token =
        Integration.json(consul("acl token create -format=json " + options))
            .required("SecretID")
            .asString();
    node.run(
        "kubectl -n apps create secret generic --from-file=secrets/ca.pem --from-literal=token="
            + token
            + " "
            + name);
  }

  /// Runs commands in a pod of the namespace `apps`, which has `ca.pem` in its working directory.
  KubernetesNode.Result attemptInPod(String commands) {
    node.write("pod.sh", commands);
    node.run(
        """
        kubectl -n apps get pod shell >/dev/null 2>&1 && exit
        kubectl -n apps create configmap ca --from-file=secrets/ca.pem
        kubectl -n apps create -f manifests/shell.yaml
        kubectl -n apps wait --for=condition=Ready --timeout=5m pod/shell
        """);
    return node.attempt("kubectl -n apps exec -i shell -- sh -e <pod.sh");
  }

  /// Repeats commands in that pod until they succeed, and returns their output.
  @CanIgnoreReturnValue
  String awaitSuccessInPod(String commands) {
    return node.await(commands, () -> attemptInPod(commands), it -> it.status() == 0).output();
  }

  /// Runs the first block of the guide that contains the text, and returns its output.
  @CanIgnoreReturnValue
  String runGuide(String text) {
    return node.run(guide(text));
  }

  /// Returns the first code block of the guide that contains the text.
  static String guide(String text) {
    try {
      return Pattern.compile("(?s)```\\w+\n(.*?)```")
          .matcher(Files.readString(GUIDE))
          .results()
          .map(match -> match.group(1))
          .filter(block -> block.contains(text))
          .findFirst()
          .orElseThrow(() -> new AssertionError(GUIDE + " has no code block with " + text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
