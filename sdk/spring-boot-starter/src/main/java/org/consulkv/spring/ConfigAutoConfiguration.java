package org.consulkv.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/// Follows the keys of `spring.config.import=consul-kv:`. Without that import, its bean is idle.
@AutoConfiguration
class ConfigAutoConfiguration {
  @Bean
  ConfigRefresher consulKvConfigRefresher(ConfigurableApplicationContext context) {
    return new ConfigRefresher(context);
  }
}
