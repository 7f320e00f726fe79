package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster
@Timeout(60)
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
  void aCallSkipsAnInstanceOnlyIfItCouldNotConnect(ConsulClient client) throws Exception {
    LoadBalancer web = client.services().balancer("web");
    assertThatThrownBy(() -> web.call(ServiceInstance::port))
        .hasMessage("web has no healthy instance");
    client.services().register(ONE);
    client.services().register(TWO);
    Await.until(() -> web.instances().size() == 2);
    List<ServiceInstance> tried = new ArrayList<>();

    assertThatThrownBy(() ->
            web.call(instance -> {
              tried.add(instance);
              throw new IOException("connection reset");
            }))
        .hasMessage("connection reset");
    assertThat(tried).hasSize(1);
    assertThatThrownBy(() ->
            web.call(_ -> {
              throw new ConnectException();
            }))
        .satisfies(error -> assertThat(error.getSuppressed()).hasSize(1));

    tried.clear();
    for (int i = 0; i < 20; i++) {
      ServiceInstance answered =
          web.call(instance -> {
            tried.add(instance);
            if (instance.equals(ONE)) {
              throw new UncheckedIOException(new ConnectException());
            }
            return instance;
          });
      assertThat(answered).isEqualTo(TWO);
    }
    assertThat(tried).filteredOn(ONE::equals).hasSizeBetween(1, 3);
  }

  @Test
  void restoresARegistrationWithoutWaitingForAHeartbeat(ConsulClient client) {
    client.services().register(TWO, Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)));
    client.request("PUT", "/v1/agent/service/deregister/" + TWO.id(), "");
    Await.until(() -> client.request("GET", "/v1/agent/services", "").contains(TWO.id()));
  }

  @Test
  void aHealthCheckThatThrowsLetsTheTtlExpire(TestCluster consul) {
    AtomicBoolean broken = new AtomicBoolean();
    try (ConsulClient client = ConsulClient.builder(consul.address()).onError(_ -> {}).build()) {
      client
          .services()
          .register(
              TWO,
              Registration.Options.DEFAULT
                  .withTtl(SHORT_TTL)
                  .withHealth(() -> {
                    if (broken.get()) {
                      throw new IllegalStateException("a bug");
                    }
                    return true;
                  }));
      broken.set(true);
      Await.until(() -> client.request("GET", "/v1/agent/checks", "").contains("TTL expired"));
    }
  }

  @Test
  void balancersStillFollowWhileTheClientDrains(TestCluster consul, ConsulClient other)
      throws InterruptedException {
    ConsulClient client = ConsulClient.of(consul.address());
    LoadBalancer web = client.services().balancer("web");
    var options = Registration.Options.DEFAULT.withDrain(Duration.ofHours(1));
    client.services().register(ONE, options);
    client.services().register(TWO, options);
    Await.until(() -> web.instances().size() == 2);

    Thread closing = Thread.ofPlatform().start(client::close);
    Await.until(() -> web.instances().isEmpty());
    assertThat(closing.isAlive()).isTrue();
    closing.interrupt();
    closing.join();

    other.services().register(ONE, options.withHealth(() -> false)).close(); // does not wait
  }

  @Test
  void registersNamedPortsAndALocality(ConsulClient client) {
    ServiceInstance instance =
        TWO.withPorts(Map.of("http", 2, "grpc", 3)).withLocality("eu", "a").withWeight(7);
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
