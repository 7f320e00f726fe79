package org.consulkv.spring;

import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.client.Services;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/// Registers the application, which is passing while it accepts traffic and its health group is up.
/// Each heartbeat runs the group's indicators, so one that hangs lets the TTL expire.
///
/// It has the default phase, which is the highest. So it starts after the web server, whose port is
/// then known, and it stops first: the web server's graceful shutdown begins only after the drain
/// time. The client and its watches are closed later still, so requests in flight can call others.
///
/// Threading: the context starts and stops it on one thread at a time. Any thread may change the
/// readiness, so both fields are volatile.
final class Registrar
    implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

  private final Services services;
  private final ConsulKvProperties.Instance settings;
  private final ApplicationContext context;
  private final Environment environment;
  private final LocalInstance local;
  private volatile boolean ready;
  private volatile @Nullable Registration registration;

  Registrar(Services services, ConsulKvProperties.Instance settings, ApplicationContext context) {
    this.services = services;
    this.settings = settings;
    this.context = context;
    environment = context.getEnvironment();
    local = new LocalInstance(settings, context);
  }

  @Override
  public void start() {
    if (!settings.enabled() || local.knownPort().isEmpty()) {
      return;
    }
    if (!local.hasName()) {
      skip("it has no name. Set spring.application.name");
    } else if (context.containsBean("consulAutoServiceRegistration")
        && environment.getProperty("spring.cloud.consul.discovery.register", Boolean.class, true)) {
      skip("Spring Cloud Consul does. Set spring.cloud.consul.discovery.register=false");
    } else {
      ServiceInstance instance = local.definition();
      warnIfRenamed(instance.name());
      BooleanSupplier group = healthGroup();
      Registration.Options base =
          Registration.Options.DEFAULT
              .withTtl(settings.ttl())
              .withDrain(settings.drain())
              .withHealth(() -> ready && isUp(group));
      Registration.Options options =
          withConfigStatus(httpCheck(instance).map(base::withHttpCheck).orElse(base));
      registration =
          settings.agentless()
              ? services.registerAgentless(instance, options)
              : services.register(instance, options);
    }
  }

  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
    ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
    update();
  }

  private Registration.Options withConfigStatus(Registration.Options options) {
    ConfigRefresher config = context.getBeanProvider(ConfigRefresher.class).getIfUnique();
    return Optional.ofNullable(config)
        .flatMap(ConfigRefresher::tracker)
        .map(options::withConfigStatus)
        .orElse(options);
  }

  private void update() {
    Registration current = registration;
    if (current != null) {
      current.update();
    }
  }

  @Override
  public void stop() {
    Registration current = registration;
    registration = null;
    if (current != null) {
      current.close();
    }
  }

  @Override
  public boolean isRunning() {
    return registration != null;
  }

  LocalInstance localInstance() {
    return local;
  }

  boolean isRegistered() {
    Registration current = registration;
    return current != null && current.isRegistered();
  }

  private BooleanSupplier healthGroup() {
    String name = Objects.requireNonNullElse(settings.healthGroup(), "readiness");
    Optional<BooleanSupplier> group =
        context.getBeanProvider(HealthGroups.class).stream()
            .findFirst()
            .flatMap(groups -> groups.find(name));
    if (group.isEmpty() && !name.isEmpty()) {
      String problem =
          "Actuator has no health group "
              + name
              + ". Add Actuator, expose its health endpoint and"
              + " define the group, or set consul-kv.registration.health-group to an empty value";
      if (settings.healthGroup() != null) {
        throw new IllegalArgumentException(problem);
      } else if (Binder.get(environment)
          .bind(
              "management.endpoint.health.group.readiness",
              Bindable.mapOf(String.class, Object.class))
          .isBound()) {
        StarterLog.warn(problem);
      }
    }
    return group.orElse(() -> true);
  }

  /// Actuator responds with an error if an indicator throws.
  private static boolean isUp(BooleanSupplier group) {
    try {
      return group.getAsBoolean();
    } catch (RuntimeException e) {
      StarterLog.warn("a health indicator failed; the instance is critical", e);
      return false;
    }
  }

  private Optional<Registration.HttpCheck> httpCheck(ServiceInstance instance) {
    ConsulKvProperties.HttpCheck check = settings.httpCheck();
    return HttpCheckTarget.url(check, instance, environment)
        .map(url ->
            new Registration.HttpCheck(
                url, check.interval(), check.timeout(), check.tlsSkipVerify()));
  }

  private void warnIfRenamed(String name) {
    String original = local.applicationName();
    if (settings.name() == null && !name.equals(original)) {
      StarterLog.warn(
          "registering the application "
              + original
              + " as "
              + name
              + ", as Spring Cloud Consul does. Set consul-kv.registration.name to the name that"
              + " its callers use");
    }
  }

  private static void skip(String reason) {
    StarterLog.warn(
        "consul-kv does not register the application, because "
            + reason
            + ", or consul-kv.registration.enabled=false");
  }
}
