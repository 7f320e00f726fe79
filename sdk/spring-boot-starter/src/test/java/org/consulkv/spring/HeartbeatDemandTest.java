package org.consulkv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Watch;
import org.consulkv.junit.ConsulTest;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/// Only an application with a listener follows the catalog, and only changes make events.
@ProcessTier
@ConsulTest(exportAddress = true)
class HeartbeatDemandTest {
  private static final String OFF =
      "spring.cloud.consul.discovery.catalog-services-watch.enabled=false";
  private static final String LISTENER = "spring.main.sources=" + Listener.class.getName();

  @EnableAutoConfiguration
  static class Shop {}

  static class Listener implements ApplicationListener<HeartbeatEvent> {
    final BlockingQueue<HeartbeatEvent> events = new LinkedBlockingQueue<>();

    @Override
    public void onApplicationEvent(HeartbeatEvent event) {
      events.add(event);
    }
  }

  @Test
  void theListenersOfSpringAndOfTheStarterFollowNoInstances() {
    assertEquals(HeartbeatDemand.SERVICES, demand());
    assertEquals(
        HeartbeatDemand.SERVICES,
        demand(
            "spring.main.web-application-type=reactive",
            "spring.cloud.gateway.server.webflux.enabled=true",
            "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true"));
  }

  @Test
  void ourPropertyOverridesThatOfSpringCloudConsul() {
    assertEquals(HeartbeatDemand.NONE, demand(LISTENER, OFF));
    assertEquals(
        HeartbeatDemand.INSTANCES, demand(OFF, "consul-kv.discovery.heartbeat-events=true"));
  }

  @Test
  void aLazyListenerGetsEventsWithoutALookup(ConsulClient consul) throws InterruptedException {
    try (var shop = start(LISTENER, "spring.main.lazy-initialization=true")) {
      BlockingQueue<HeartbeatEvent> events = shop.getBean(Listener.class).events;
      assertTrue(events.poll(30, TimeUnit.SECONDS) != null, "no first event");
      consul.request("PUT", "/v1/agent/service/register", "{\"Name\": \"new\"}");
      assertTrue(events.poll(30, TimeUnit.SECONDS) != null, "no event for the new instance");
    }
  }

  @Test
  void theOutputOfACheckIsNoChange(ConsulClient consul) throws InterruptedException {
    consul.request("PUT", "/v1/agent/check/register", "{\"Name\": \"disk\", \"TTL\": \"1h\"}");
    Await.until(() -> consul.request("GET", "/v1/health/state/critical", "").contains("disk"));
    Semaphore changes = new Semaphore(0);
    Watch watch = consul.services().watchCatalog(changes::release);
    try (watch) {
      changes.drainPermits();
      for (String update : List.of("fail/disk?note=1", "fail/disk?note=2", "pass/disk")) {
        consul.request("PUT", "/v1/agent/check/" + update, "");
      }
      assertTrue(changes.tryAcquire(30, TimeUnit.SECONDS), "the recovery was not reported");
    }
    assertEquals(0, changes.availablePermits());
  }

  private static HeartbeatDemand demand(String... properties) {
    try (var shop = start(properties)) {
      return HeartbeatDemand.of(shop);
    }
  }

  private static ConfigurableApplicationContext start(String... properties) {
    Stream<String> common =
        Stream.of(
            "spring.application.name=shop",
            "spring.main.banner-mode=off",
            "server.port=0",
            "consul-kv.registration.enabled=false");
    return SpringApplication.run(
        Shop.class,
        Stream.concat(common, Stream.of(properties)).map(it -> "--" + it).toArray(String[]::new));
  }
}
