package org.consulkv.spring.application;

import static java.util.Objects.requireNonNull;
import static org.consulkv.client.KvOperation.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.health.RefreshScopeHealthIndicator;
import org.springframework.util.ReflectionUtils;

/// Runs the starter with libraries that wrap property sources and beans. The POM adds them only
/// when this class runs.
@ProcessTier
class WithLibrariesTest extends ImportingApplications {
  private static final String PASSWORD = "jasypt.encryptor.password=secret";

  @Test
  void pushesDecryptsAndSavesWithJasypt() throws Exception {
    String state = "consul-kv.state-directory=" + directory.resolve("state");
    try (var shop = start(state, PASSWORD)) {
      Object encryptor = shop.getBean("lazyJasyptStringEncryptor");
      var encrypt =
          requireNonNull(ReflectionUtils.findMethod(encryptor.getClass(), "encrypt", String.class));
      kv.transaction(
          put("config/shop/cart/max-items", "ENC(" + encrypt.invoke(encryptor, "7") + ")"),
          put("config/shop/banner", "ENC(" + encrypt.invoke(encryptor, "sale") + ")"));
      awaitLog("configuration refreshed");
      assertReady(shop, 7);
      assertEquals("sale", property(shop, "banner"));
    }
    try (var shop = start(state, PASSWORD, NO_AGENT)) {
      assertReady(shop, 7);
    }
  }

  @Test
  void leavesTheDataSourceOfDatasourceMicrometerAlone() throws InterruptedException, SQLException {
    try (var shop = start()) {
      DataSource database = shop.getBean(DataSource.class);
      assertNotEquals("HikariDataSource", database.getClass().getSimpleName());
      for (String key : new String[] {"cart/max-items", "spring/datasource/hikari/minimum-idle"}) {
        kv.put("config/shop/" + key, "7");
        awaitLog("configuration refreshed");
        assertReady(shop, 7);
        assertEquals(
            Status.UP, shop.getBean(RefreshScopeHealthIndicator.class).health().getStatus());
        database.getConnection().close();
      }
    }
  }
}
