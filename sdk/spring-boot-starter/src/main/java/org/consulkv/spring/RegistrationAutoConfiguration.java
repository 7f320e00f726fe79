package org.consulkv.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/// Provides Spring Cloud's [Registration], unless another registry does.
///
/// It comes last by its order, and not by `afterName`. That would move the configuration of Spring
/// Cloud Consul before one that it needs, and so disable its registration.
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnBean(Registrar.class)
class RegistrationAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  Registration consulKvRegistration(Registrar registrar) {
    return registrar.localInstance();
  }
}
