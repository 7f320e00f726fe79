package org.consulkv.spring;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.client.LoadBalancer;
import org.consulkv.client.OutlierDetector;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Flux;

/// Connects an [OutlierDetector] to Spring's load balancer of one service.
///
/// `RestClient`, `RestTemplate`, `WebClient`, Feign and Gateway all report their calls to this
/// interface. None reports the end of a call that hangs or is cancelled; the detector counts that
/// as unanswered.
///
/// Threading: thread-safe, as the detector is.
final class OutlierEjection implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {
  private static final boolean HAS_WEB = isPresent("org.springframework.http.HttpStatusCode");
  private static final boolean HAS_MVC =
      isPresent("org.springframework.web.servlet.function.ServerResponse");

  private final OutlierDetector<String> detector;
  private final Set<Integer> failureStatuses;

  OutlierEjection(LoadBalancer.Options options, Set<Integer> failureStatuses) {
    detector = new OutlierDetector<>(options);
    this.failureStatuses = failureStatuses;
  }

  /// Returns a supplier that omits the ejected instances from the list for a request. Other lists
  /// are complete, because a cache or a health check keeps them for longer than an ejection.
  ServiceInstanceListSupplier filter(ServiceInstanceListSupplier all) {
    return new EjectingSupplier(all);
  }

  @Override
  public void onStart(Request<Object> request) {
    // No instance is chosen yet.
  }

  @Override
  public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
    chosen(response).ifPresent(detector::started);
  }

  @Override
  public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
    Optional<String> address = chosen(call.getLoadBalancerResponse());
    if (call.status() == CompletionContext.Status.FAILED || isFailure(call.getClientResponse())) {
      address.ifPresent(detector::failed);
    } else if (call.status() == CompletionContext.Status.SUCCESS) {
      address.ifPresent(detector::succeeded);
    }
  }

  private boolean isFailure(@Nullable Object response) {
    if (!HAS_WEB) {
      return false;
    } else if (response instanceof ResponseData data) {
      HttpStatusCode status = data.getHttpStatus();
      return status != null && failureStatuses.contains(status.value());
    } else if (HAS_MVC && response instanceof ServerResponse proxied) {
      return failureStatuses.contains(proxied.statusCode().value());
    }
    // Spring reports a success with the raw response if reading its status has failed.
    return response instanceof ClientHttpResponse;
  }

  private static Optional<String> chosen(@Nullable Response<ServiceInstance> response) {
    return Optional.ofNullable(response).map(Response::getServer).map(OutlierEjection::address);
  }

  /// Gateway wraps instances, and those of other sources may have no id.
  private static String address(ServiceInstance instance) {
    return instance.getHost() + ":" + instance.getPort();
  }

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, OutlierEjection.class.getClassLoader());
  }

  private final class EjectingSupplier extends DelegatingServiceInstanceListSupplier {
    EjectingSupplier(ServiceInstanceListSupplier all) {
      super(all);
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
      return getDelegate().get();
    }

    @Override
    @SuppressWarnings("rawtypes") // as in the interface
    public Flux<List<ServiceInstance>> get(Request request) {
      return getDelegate()
          .get(request)
          .map(all -> detector.available(all, OutlierEjection::address));
    }
  }
}
