package org.consulkv.junit.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.LoadBalancer;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceChanges;
import org.consulkv.client.ServiceInstance;
import org.consulkv.client.Subscription;
import org.consulkv.junit.ConsulTest;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

@ConsulTest
@ProcessTier
class ServicesTest {
  private static final ServiceInstance ONE =
      ServiceInstance.of("web", "::1", 1).withTags("v 1").withMeta(Map.of("zone", "a"));
  private static final ServiceInstance TWO = ServiceInstance.of("web", "10.0.0.2", 2);
  private static final Duration SHORT_TTL = Duration.ofMillis(600);

  @Test
  void balancesOverTheRegisteredInstances(ConsulClient client) {
    LoadBalancer balancer = client.services().balancer("web");
    assertThat(balancer.next()).isEmpty();
    Subscription one = client.services().register(ONE);
    client.services().register(TWO);
    Await.until(() -> balancer.instances().size() == 2);
    assertThat(Stream.generate(balancer::next).limit(4).flatMap(Optional::stream))
        .containsExactlyInAnyOrder(ONE, ONE, TWO, TWO);
    assertThat(client.services().healthy("web", "v 1"))
        .extracting(it -> it.uri("http").toString())
        .containsExactly("http://[::1]:1/");
    one.close();
    Await.until(() -> balancer.instances().equals(List.of(TWO)));
  }

  @Test
  void streamsOnlyTheInstancesThatComeAndGo(ConsulClient client) throws InterruptedException {
    client.services().register(TWO);
    Await.until(() -> client.services().healthy("web").contains(TWO));
    BlockingQueue<ServiceChanges> groups = new LinkedBlockingQueue<>();
    client.services().stream("web", groups::add);
    ServiceChanges state = groups.remove();
    assertThat(state.reset()).isTrue();
    assertThat(state.written().values()).containsExactly(TWO);

    Subscription one = client.services().register(ONE);
    ServiceChanges added = groups.take();
    one.close();
    ServiceChanges removed = groups.take();
    while (removed.deleted().isEmpty()) { // a heartbeat may have changed a check
      removed = groups.take();
    }

    assertThat(added.reset()).isFalse();
    assertThat(added.written().values()).containsExactly(ONE);
    assertThat(removed.deleted()).isEqualTo(added.written().keySet());
  }

  @Test
  void registersNamedPortsAndALocality(ConsulClient client) {
    ServiceInstance instance = TWO.withPorts(Map.of("http", 2, "grpc", 3)).withLocality("eu", "a");
    client.services().register(instance);
    Await.until(() -> client.services().healthy("web").contains(instance));
  }

  @Test
  void heartbeatsReportHealthAndRestoreALostRegistration(ConsulClient client) {
    AtomicBoolean healthy = new AtomicBoolean();
    client
        .services()
        .register(TWO, Registration.Options.DEFAULT.withTtl(SHORT_TTL).withHealth(healthy::get));
    assertThat(client.request("GET", "/v1/agent/checks", "")).contains("critical");
    healthy.set(true);
    Await.until(() -> client.services().healthy("web").contains(TWO));
    client.request("PUT", "/v1/agent/service/deregister/" + TWO.id(), "");
    Await.until(() -> client.request("GET", "/v1/agent/services", "").contains(TWO.id()));
  }
}
