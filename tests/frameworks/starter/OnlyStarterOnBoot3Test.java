import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.validation.constraints.Max;
import org.consulkv.client.ConsulClient;
import org.consulkv.spring.portable.ConfigImportScenarios;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.util.ClassUtils;
import org.springframework.validation.annotation.Validated;

/// Runs the starter on Spring Boot 3 without Spring Cloud Consul.
class OnlyStarterOnBoot3Test extends ConfigImportScenarios {
  @Validated
  @ConfigurationProperties("discount")
  record Discount(@Max(50) int percent) {}

  @EnableConfigurationProperties(Discount.class)
  static class Discounts {}

  @Test
  void hasTheIntendedClassPath() {
    assertTrue(SpringBootVersion.getVersion().startsWith("3.5."));
    assertFalse(ClassUtils.isPresent("org.springframework.cloud.consul.ConsulProperties", null));
  }

  @Test
  void appliesBeanValidation(ConsulClient consul) throws InterruptedException {
    try (var shop = start("spring.main.sources=" + Discounts.class.getName())) {
      consul.kv().put("config/shop/discount/percent", "99");
      awaitLog("discount.percent: ");
      assertNull(shop.getEnvironment().getProperty("discount.percent"));
    }
  }
}
