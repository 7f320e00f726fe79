package org.consulkv.applications;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/// A backend, or its caller if the application has another name. The arguments are Spring's
/// properties, which switch off either our starter or Spring Cloud Consul.
@EnableAutoConfiguration
@RestController
class SpringApplications {
  public static void main(String[] args) {
    ApplicationContext context = SpringApplication.run(SpringApplications.class, args);
    if (!Calls.SERVICE.equals(context.getEnvironment().getProperty("spring.application.name"))) {
      RestClient client = context.getBean(RestClient.Builder.class).build();
      Calls.repeat(() ->
          String.valueOf(
              client.post().uri("http://" + Calls.SERVICE + "/").retrieve().body(String.class)));
    }
  }

  @PostMapping("/")
  String answer() {
    return Calls.answer();
  }

  /// Has no timeout, which is the default of Spring.
  @Bean
  @LoadBalanced
  RestClient.Builder balanced() {
    return RestClient.builder().requestFactory(new JdkClientHttpRequestFactory(HttpCaller.HTTP));
  }
}
