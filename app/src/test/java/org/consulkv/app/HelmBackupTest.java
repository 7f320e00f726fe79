package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.testkit.tier.KubernetesTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Saves and restores snapshots as docs/guides/kubernetes.md describes.
@KubernetesTier
class HelmBackupTest {
  private static final String ONE_SERVER = "--set server.replicas=1,validation.enabled=false";

  @RegisterExtension static final HelmRelease release = new HelmRelease();

  private final KubernetesNode node = release.node;

  @BeforeAll
  static void install() {
    release.install(1, ONE_SERVER);
  }

  @Test
  void aScheduledSnapshotCanBeRestored() {
    release.put("scheduled", "saved");

    node.run(HelmRelease.guide("--set backup.retain").strip() + ",backup.interval=10s");
    release.awaitRollout();
    String snapshot =
        node.awaitSuccess(
            "kubectl -n consul exec consul-server-0 -c consul --"
                + " sh -c 'ls /consul/data/snapshots/*.snap'");
    release.put("scheduled", "changed");
    release.consul("snapshot restore " + snapshot.lines().findFirst().orElseThrow());

    release.assertAllServersHave("scheduled", "saved");
  }

  @Test
  void aLostClusterIsRestoredFromASnapshotAndTheCopiedSecrets() {
    release.put("lost", "saved");
    release.runGuide(">backup.snap");

    release.deleteNamespaces();
    release.runGuide("secret generic restored");
    node.run(HelmRelease.installCommand(ONE_SERVER + ",secure.existingSecret=restored"));
    release.awaitServers(1);
    assertThat(node.runFailing(release.curl(release.servers().getFirst(), "kv/lost")))
        .contains("404");
    release.runGuide("<backup.snap");

    release.assertAllServersHave("lost", "saved");
    release.put("lost", "changed");
  }
}
