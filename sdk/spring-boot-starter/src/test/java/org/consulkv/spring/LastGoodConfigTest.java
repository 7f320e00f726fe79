package org.consulkv.spring;

import static org.consulkv.client.KvOperation.put;

import org.consulkv.spring.portable.LastGoodConfigScenarios;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

/// Runs the scenarios on Spring Boot 4, and one with Gateway.
@ProcessTier
class LastGoodConfigTest extends LastGoodConfigScenarios {
  private static final String ROUTE = "config/shop/spring/cloud/gateway/server/webflux/routes[0]/";

  @Test
  void aGatewayStartsInAnOutageAfterAPushOfAnUnknownFilter() throws InterruptedException {
    String web = "spring.main.web-application-type=reactive";
    String gateway = "spring.cloud.gateway.server.webflux.enabled=true";
    kv.transaction(
        put("config/shop/server/port", "0"),
        put(ROUTE + "id", "stock"),
        put(ROUTE + "uri", "lb://stock"),
        put(ROUTE + "predicates[0]", "Path=/stock"));
    try (var shop = start(state(), web, gateway)) {
      kv.put(ROUTE + "filters[0]", "Unknown=1");
      awaitLog("changed=[spring.cloud.gateway");
      assertReady(shop, 1);
    }
    try (var shop = start(state(), web, gateway, NO_AGENT)) {
      assertReady(shop, 1);
    }
  }
}
