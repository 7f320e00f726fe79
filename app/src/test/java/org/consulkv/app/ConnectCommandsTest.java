package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.mesh.MeshExtension;
import org.consulkv.mesh.ca.CaSettings;
import org.consulkv.mesh.ca.PublicCertificate;
import org.consulkv.mesh.ca.ServiceAuthority;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `consul intention`, `consul connect ca` and the watches of certificates, with a real agent.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class ConnectCommandsTest {
  private static final String CLUSTER = "11111111-2222-3333-4444-555555555555";

  private final TestAgent agent;

  ConnectCommandsTest() throws IOException {
    agent =
        new TestAgent(
            """
            connect {
              ca_provider = "consul"
              ca_config { cluster_id = "%s" }
              ca_encryption_keys = ["pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s="]
            }
            """
                .formatted(CLUSTER));
  }

  @AfterAll
  void close() throws IOException {
    agent.close();
  }

  private String run(String line) {
    return agent.consul(line.split(" ", -1)).strip();
  }

  @Test
  void managesAnIntention() {
    assertThat(run("intention create -deny -meta k=v web db"))
        .isEqualTo("Created: web => db (deny)");
    assertThat(run("intention check web db")).isEqualTo("1 Denied");
    assertThat(run("intention get web db"))
        .containsPattern("Meta\\[k]: +v")
        .contains("Created At:");
    assertThat(run("intention create web db")).startsWith("1 Error creating intention");
    assertThat(run("intention create -replace default/web db")).isEmpty();
    assertThat(run("intention check web db")).isEqualTo("Allowed");
    assertThat(run("intention check a/b/c db")).startsWith("2 Error");
    assertThat(run("intention match db")).isEqualTo("web => db (allow)");
    assertThat(run("intention match -source db")).isEmpty();
    String row =
        run("intention list")
            .lines()
            .filter(line -> line.matches(".* web +allow +db +9"))
            .findFirst()
            .orElseThrow();
    assertThat(run("intention delete " + row.substring(0, row.indexOf(' '))))
        .isEqualTo("Intention deleted.");
    assertThat(run("intention get web db")).startsWith("1 ").contains("not found");
  }

  @Test
  void replacesAnIntentionWithoutAnIdFromAFile(@TempDir Path folder) throws IOException {
    assertThat(
            agent.put(
                "/v1/connect/intentions/exact?source=a&destination=b", "{\"Action\":\"allow\"}"))
        .isEqualTo("200 true");
    Path file =
        Files.writeString(
            folder.resolve("i.json"),
            "{\"sourcename\":\"a\",\"DestinationName\":\"b\",\"Action\":\"deny\"}");
    assertThat(run("intention create -allow -file " + file)).startsWith("1 ");
    assertThat(run("intention create -replace -file " + file)).isEmpty();
    assertThat(run("intention check a b")).isEqualTo("1 Denied");
  }

  @Test
  void writesBackAnEditedConfigurationWithoutARotation(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("ca.json"), run("connect ca get-config").replace("72h", "5h"));
    assertThat(run("connect ca set-config -config-file " + file))
        .isEqualTo("Configuration updated!");
    assertThat(run("connect ca get-config")).contains("\"LeafCertTTL\": \"5h\"");
    assertThat(run("watch -type=connect_roots")).containsOnlyOnce("RootCert");
  }

  @Test
  void signsWithTheEncryptedKeyOfARestoredSnapshot(@TempDir Path folder) {
    assertThat(run("watch -type=connect_leaf -service=web"))
        .contains("spiffe://" + CLUSTER + ".consul/ns/default/dc/dc1/svc/web");
    ServiceAuthority authority =
        agent.agent.server().orElseThrow().capability(ServiceAuthority.class);
    ServiceCa saved = authority.getOrCreate();
    assertThat(saved.signer().encryptionKeyId()).isNotEmpty();
    assertThat(run("snapshot save " + folder + "/s")).startsWith("Saved");
    authority.configure(
        CaSettings.parse(Fields.NONE.with("PrivateKeyBits", new Numeric(384))), false);
    assertThat(run("watch -type=connect_leaf -service=db"))
        .contains("-----END CERTIFICATE-----\\n-----BEGIN");

    assertThat(run("snapshot restore " + folder + "/s")).startsWith("Restored");
    assertThat(authority.stored()).contains(saved);
    String signer = PublicCertificate.of(saved.activeRoot()).id();
    Await.until(() ->
        agent
            .agent
            .extension(MeshExtension.class)
            .identities()
            .leaves()
            .cached("db", "")
            .orElseThrow()
            .signed()
            .signerId()
            .equals(signer));
  }
}
