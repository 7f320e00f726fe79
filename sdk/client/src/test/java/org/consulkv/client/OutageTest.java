package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@WithCluster
@Timeout(120)
@ProcessTier
class OutageTest {
  private static final ServiceInstance WEB = ServiceInstance.of("web", "10.0.0.7", 80);
  private static final Registration.Options HOURLY =
      Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO);

  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();

  record Shop(int limit) {}

  @Test
  void startsFromTheLastValidStateWithoutAnAgent(TestCluster consul, @TempDir Path directory)
      throws Exception {
    var builder =
        ConsulClient.builder(consul.address())
            .token("secret")
            .stateDirectory(directory)
            .onError(errors::add);
    try (ConsulClient first = builder.build()) {
      first.kv().put("shop/limit", "1");
      first.kv().configuration("shop", Shop.class);
      first.kv().put("shop/limit", "invalid");
      errors.take();
    }
    consul.servers().stop(0);
    try (ConsulClient second = builder.build()) {
      ConfigBinding<Shop> shop = second.kv().configuration("shop", Shop.class);
      assertThat(shop.get().limit()).isOne();
      assertThat(shop.isStale()).isTrue();
      assertThat(errors.take()).hasMessageContaining("using the saved state");
      assertThatThrownBy(() -> second.services().balancer("web"))
          .isInstanceOf(ConsulException.class);
      Registration registration = second.services().register(WEB, HOURLY);

      consul.servers().restart(0);
      assertThat(second.kv().getText("shop/limit")).contains("invalid");
      second.kv().put("shop/limit", "2");
      Await.until(() -> registration.isRegistered() && !shop.isStale() && shop.get().limit() == 2);
    }
    Path file = onlyFile(directory);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(file).content().doesNotContain("secret");

    Files.writeString(file, Files.readString(file).replace("limit", "limix"));
    errors.clear();
    try (ConsulClient third = builder.build()) {
      assertThat(third.kv().configuration("shop", Shop.class).get().limit()).isEqualTo(2);
      assertThat(errors).singleElement().asString().contains("ignoring the state file");
    }
  }

  @Test
  void aSingleServerKeepsItsSessionsAndServices(TestCluster consul, ConsulClient client) {
    client.request("PUT", "/v1/session/create", "{\"Name\": \"kept\"}");
    client.request("PUT", "/v1/agent/service/register", "{\"Name\": \"kept\"}");
    consul.servers().restart(0);
    for (String list : List.of("session/list", "agent/services", "catalog/services")) {
      assertThat(client.request("GET", "/v1/" + list, "")).contains("kept");
    }
    consul.servers().stop(0); // the extension starts it again
  }

  private static Path onlyFile(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      return all.getFirst();
    }
  }

  @Nested
  @WithCluster(servers = 3)
  class Cluster {
    @Test
    void startsWithoutALeaderAndCatchesUp(TestCluster consul) throws InterruptedException {
      try (var client = ConsulClient.builder(consul.address(0)).onError(errors::add).build()) {
        client.kv().put("shop/limit", "1");
        client.services().register(WEB, HOURLY);
        consul.servers().heal();
        consul.servers().stop(1);
        consul.servers().stop(2);
        Await.until(() -> client.request("GET", "/v1/status/leader", "").strip().equals("\"\""));

        ConfigBinding<Shop> shop = client.kv().configuration("shop", Shop.class);
        LoadBalancer web = client.services().balancer("web");
        BlockingQueue<KvChanges> keys = new LinkedBlockingQueue<>();
        BlockingQueue<ServiceChanges> instances = new LinkedBlockingQueue<>();
        List<Watch> watches =
            List.of(
                shop,
                web,
                client.kv().stream("shop/", keys::add),
                client.services().stream("web", instances::add));
        assertThat(watches).allMatch(Watch::isStale);
        assertThat(errors).anyMatch(error -> error.toString().contains("using stale data"));
        assertThat(shop.get().limit()).isOne();
        assertThat(web.next()).contains(WEB);
        assertThat(keys.take().written()).map(KvEntry::text).containsExactly("1");
        assertThat(instances.take().written())
            .containsEntry(new ServiceChanges.Id("server-0", WEB.id()), WEB);
        assertThat(client.kv().withConsistency(Consistency.STALE).getText("shop/limit"))
            .contains("1");

        consul.servers().restart(1);
        client.kv().put("shop/limit", "2");
        Await.until(
            Duration.ofSeconds(60),
            () -> shop.get().limit() == 2 && watches.stream().noneMatch(Watch::isStale),
            () ->
                shop.get()
                    + ", stale "
                    + watches.stream().map(Watch::isStale).toList()
                    + ": "
                    + errors);
      }
    }
  }
}
