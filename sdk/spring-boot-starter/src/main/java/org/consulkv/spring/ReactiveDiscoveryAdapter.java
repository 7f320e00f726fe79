package org.consulkv.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/// Runs a blocking discovery client on a thread that may block, once for each subscription.
record ReactiveDiscoveryAdapter(DiscoveryClient blocking) implements ReactiveDiscoveryClient {

  @Override
  public String description() {
    return blocking.description();
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return Flux.defer(() -> Flux.fromIterable(blocking.getInstances(service)))
        .subscribeOn(Schedulers.boundedElastic());
  }

  @Override
  public Flux<String> getServices() {
    return Flux.defer(() -> Flux.fromIterable(blocking.getServices()))
        .subscribeOn(Schedulers.boundedElastic());
  }

  @Override
  public int getOrder() {
    return blocking.getOrder();
  }
}
