package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.HelmRelease.SMALL;
import static org.consulkv.app.HelmRelease.UPGRADE;

import java.util.List;
import org.consulkv.app.KubernetesNode.Pod;
import org.consulkv.testkit.tier.KubernetesTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Gives the chart values with which servers cannot start, or cannot read their volumes. Each test
/// has an installation of its own.
@KubernetesTier
class HelmMistakesTest {
  private static final String MISSPELLED = "--set server.extraConfig.log_levl=debug";
  private static final String LITTLE_MEMORY = "--set server.resources.limits.memory=48Mi";

  @RegisterExtension static final HelmRelease release = new HelmRelease();

  private final KubernetesNode node = release.node;

  @BeforeEach
  void reset() {
    release.reset();
  }

  @Test
  void aMisspelledSettingAndADeletedPodCauseNoOutage() {
    release.install(3, SMALL);
    List<String> before = release.servers().stream().map(Pod::uid).toList();

    assertThat(node.runFailing(UPGRADE + MISSPELLED)).contains("log_levl");
    assertThat(release.servers()).map(Pod::uid).isEqualTo(before);
    node.run("kubectl -n consul delete pod consul-server-0");
    release.awaitServers(3);

    // Without the validation, the servers below the partition still have their own configuration.
    node.run(UPGRADE + MISSPELLED + " --set validation.enabled=false,server.updatePartition=2");
    node.awaitSuccess("kubectl -n consul logs consul-server-2 | grep log_levl");
    node.run("kubectl -n consul delete pod consul-server-1");
    node.awaitSuccess("kubectl -n consul wait --for=condition=Ready pod/consul-server-1");
    release.put("typo", "survived");

    node.run("helm rollback consul 1 -n consul");
    release.runGuide("xargs -r kubectl -n consul delete pod");
    release.awaitServers(3);
    release.assertAllServersHave("typo", "survived");
  }

  @Test
  void anInstallationWithTooLittleMemoryFailsAndCanBeCorrected() {
    node.runFailing(HelmRelease.installCommand(LITTLE_MEMORY + " --set server.replicas=1"));
    assertThat(release.servers()).isEmpty();

    node.run(UPGRADE + "--set server.resources.limits.memory=1Gi");

    node.await("a ready server", release::servers, pods -> pods.stream().anyMatch(Pod::isReady));
  }

  @Test
  void theUpgradeFromAWrongImageNamesTheRemedyForTheStuckRollout() {
    release.startInstallation(SMALL + " --set validation.enabled=false,image.tag=missing");
    node.awaitSuccess("test $(kubectl -n consul get pods | grep -cE 'ImagePull') = 3");

    String notes = node.run(UPGRADE + "--set image.tag=next");
    List<String> remedy = notes.lines().filter(line -> line.contains(" delete pod ")).toList();
    assertThat(remedy).as("%s", notes).hasSize(1);
    node.run(remedy.getFirst());

    release.awaitServers(3);
  }

  @Test
  void anotherUserAndGroupCanUseTheExistingVolume() {
    release.install(1, "--set server.replicas=1,validation.enabled=false");
    release.put("owner", "100");

    release.upgrade(
        "--set podSecurityContext.runAsUser=4711,podSecurityContext.runAsGroup=4712"
            + ",podSecurityContext.fsGroup=4712");
    release.assertAllServersHave("owner", "100");
    release.put("owner", "4711");
    release.upgrade("--set podSecurityContext.runAsUser=4713");

    assertThat(node.run("kubectl -n consul exec consul-server-0 -c consul -- id -u"))
        .isEqualTo("4713");
    assertThat(release.consul("kv get owner")).isEqualTo("4711");
    release.put("owner", "4713");
  }
}
