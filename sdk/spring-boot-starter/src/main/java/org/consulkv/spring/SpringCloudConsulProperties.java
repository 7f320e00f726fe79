package org.consulkv.spring;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.ClassUtils;

/// The table of all properties of Spring Cloud Consul. Each becomes the default of a property of
/// ours, causes a warning that names its replacement, or prevents the start.
///
/// A switch such as `discovery.register=false` has two meanings. While the part of Spring Cloud
/// Consul that it disables is on the class path, it hands the work to this starter. Otherwise it
/// can only mean the starter.
final class SpringCloudConsulProperties {
  static final String CORE = "org.springframework.cloud.consul.ConsulProperties";
  static final String CONFIG = "org.springframework.cloud.consul.config.ConsulConfigProperties";
  static final String DISCOVERY =
      "org.springframework.cloud.consul.discovery.ConsulDiscoveryProperties";

  private static final String PUSHED = "changes are pushed at once. Remove it";
  private static final String CHECK = "registration.http-check.";
  private static final Pattern DURATION_PART = Pattern.compile("([0-9.]+)(ns|us|ms|s|m|h)");

  /// Translates the properties with these names; see [Translation] for their form.
  private record Rule(Consumer<Translation> action, List<String> names) {}

  /// If two rules set the same property, the first wins.
  private static final List<Rule> RULES =
      List.of(
          // Switches.
          rule(SpringCloudConsulProperties::mainSwitch, ".enabled"),
          handover(".config.enabled", CONFIG, "config.enabled"),
          // Spring Cloud Consul still registers the application then.
          handover(".discovery.enabled", DISCOVERY, "load-balancer.enabled"),
          handover(".discovery.register", DISCOVERY, "registration.enabled"),
          handover(".service-registry.enabled", DISCOVERY, "registration.enabled"),
          handover(
              ".service-registry.auto-registration.enabled", DISCOVERY, "registration.enabled"),
          off(".discovery.lifecycle.enabled", "registration.enabled"),
          off("spring.cloud.service-registry.enabled", "registration.enabled"),
          // @EnableDiscoveryClient(autoRegister = false) sets this one.
          off("spring.cloud.service-registry.auto-registration.enabled", "registration.enabled"),

          // The connection.
          rule(SpringCloudConsulProperties::address, ".host", ".port", ".scheme", ".path"),
          rule(
              SpringCloudConsulProperties::tokens,
              ".token",
              ".config.acl-token",
              ".discovery.acl-token"),
          keyStore(".tls.key-store-path", "CONSUL_CACERT", "CONSUL_CAPATH"),
          keyStore(".tls.certificate-path", "CONSUL_CLIENT_CERT"),
          ignored(
              "set CONSUL_CACERT, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY to PEM files",
              ".tls.key-store-instance-type",
              ".tls.key-store-password",
              ".tls.certificate-password"),
          ignored(
              "registrations and watches retry without a limit. To start during an outage, set"
                  + " consul-kv.state-directory",
              ".retry.enabled",
              ".retry.initial-interval",
              ".retry.max-attempts",
              ".retry.max-interval",
              ".retry.multiplier"),
          ignored(PUSHED, ".blocking-query-read-timeout"),

          // The import.
          text(".config.name", "config.name"),
          list(".config.prefixes", "config.prefixes"),
          text(".config.prefix", "config.prefix"),
          text(".config.default-context", "config.default-context"),
          text(".config.profile-separator", "config.profile-separator"),
          text(".config.format", "config.format"),
          text(".config.data-key", "config.data-key"),
          text(".config.fail-fast", "config.fail-fast"),
          text(".config.watch.enabled", "config.watch.enabled"),
          ignored(
              PUSHED + ", or set consul-kv.config.watch.enabled=false",
              ".config.watch.delay",
              ".config.watch.wait-time"),
          only(
              true,
              ".config.watch.refresh-on-delete",
              "a deletion is pushed like any other change. Remove it"),
          ignored(
              "documents have the same limits as Spring Boot's own YAML files. Remove it",
              ".config.yaml-code-point-limit",
              ".config.yaml-max-aliases-for-collections"),
          only(false, ".config.import-check.enabled", "add spring.config.import=consul-kv:"),

          // The registered instance.
          normalized(".discovery.service-name", "registration.name"),
          normalized(".discovery.instance-id", "registration.id"),
          only(
              true,
              ".discovery.include-hostname-in-instance-id",
              "the default ID has the host. Set consul-kv.registration.id"),
          rule(
              SpringCloudConsulProperties::host,
              ".discovery.hostname",
              ".discovery.ip-address",
              ".discovery.prefer-ip-address",
              ".discovery.prefer-agent-address"),
          text(".discovery.port", "registration.port"),
          list(".discovery.tags", "registration.tags"),
          rule(
              SpringCloudConsulProperties::derivedMetadata,
              ".discovery.scheme",
              ".discovery.instance-group",
              ".discovery.instance-zone",
              ".discovery.default-zone-metadata-name"),
          map(".discovery.metadata", "registration.metadata"),
          only(
              false,
              ".discovery.enable-tag-override",
              "the application owns its tags. Set consul-kv.registration.tags"),
          only(
              true,
              ".discovery.deregister",
              "an instance deregisters when it stops. To delay the stop, set"
                  + " consul-kv.registration.drain"),
          only(
              false,
              ".discovery.fail-fast",
              "without an agent, the application starts and registers later. Alert on the gauge"
                  + " consul.kv.registered"),
          ignored(
              "the management port is not registered as a service. Describe it in"
                  + " consul-kv.registration.metadata",
              ".discovery.management-suffix",
              ".discovery.management-tags",
              ".discovery.management-metadata",
              ".discovery.management-enable-tag-override"),

          // Its checks.
          rule(
              SpringCloudConsulProperties::httpCheck,
              ".discovery.register-health-check",
              ".discovery.heartbeat.enabled",
              ".discovery.health-check-url",
              ".discovery.health-check-path"),
          duration(".discovery.health-check-interval", CHECK + "interval"),
          duration(".discovery.health-check-timeout", CHECK + "timeout"),
          text(".discovery.health-check-tls-skip-verify", CHECK + "tls-skip-verify"),
          text(".discovery.management-port", CHECK + "port"),
          ignored(
              "an HTTP check cannot send headers, so none is derived. Use"
                  + " consul-kv.registration.health-group, which needs no request",
              ".discovery.health-check-headers"),
          ignored(
              "no gRPC check is derived. Use consul-kv.registration.health-group, which needs no"
                  + " request",
              ".discovery.health-check-grpc-port",
              ".discovery.health-check-grpc-service",
              ".discovery.health-check-grpc-use-tls"),
          ignored(
              "an instance is removed after 10 minutes of critical heartbeats. To make it critical"
                  + " sooner, set consul-kv.registration.ttl",
              ".discovery.health-check-critical-timeout"),
          duration(".discovery.heartbeat.ttl", "registration.ttl"),
          rule(
              SpringCloudConsulProperties::healthGroup,
              ".discovery.heartbeat.use-actuator-health",
              ".discovery.heartbeat.actuator-health-group"),
          ignored(
              "three heartbeats are sent in each consul-kv.registration.ttl",
              ".discovery.heartbeat.interval-ratio"),
          only(
              true,
              ".discovery.heartbeat.reregister-service-on-failure",
              "a lost registration is always restored. Remove it"),

          // Lookups.
          map(".discovery.server-list-query-tags", "load-balancer.tags"),
          text(".discovery.default-query-tag", "load-balancer.default-tags"),
          map(".discovery.datacenters", "load-balancer.datacenters"),
          text(".discovery.consistency-mode", "load-balancer.consistency"),
          only(
              true,
              ".discovery.query-passing",
              "only healthy instances get calls. See consul-kv.load-balancer.empty-grace-period"),
          ignored(
              "the catalog comes before other discovery clients, unless"
                  + " consul-kv.discovery.enabled=false",
              ".discovery.order"),
          text(".discovery.catalog-services-watch.enabled", "discovery.heartbeat-events"),
          ignored(
              PUSHED,
              ".discovery.catalog-services-watch-delay",
              ".discovery.catalog-services-watch-timeout"),
          only(
              false,
              "spring.cloud.config.discovery.enabled",
              "it does not look up a Config Server. Put its URL into spring.config.import"),
          only(false, ".ribbon.enabled", "use consul-kv.load-balancer.enabled"),

          // Actuator.
          ignored(
              "there is no such endpoint. Use the health indicator consulKv, or the command"
                  + " consul catalog",
              "management.endpoint.consul.access",
              "management.endpoint.consul.enabled",
              "management.endpoint.consul.cache.time-to-live"),
          ignored(
              "use management.health.consul-kv.enabled",
              "management.health.consul.enabled",
              ".health-indicator.include-services-query"));

  private SpringCloudConsulProperties() {}

  static Translation translate(Binder binder) {
    var translation = new Translation(binder);
    RULES.forEach(rule -> rule.action().accept(translation));
    return translation;
  }

  /// Returns the full names of all properties in the table.
  static List<String> names() {
    return RULES.stream()
        .flatMap(rule -> rule.names().stream())
        .map(Translation::fullName)
        .toList();
  }

  /// Whether Spring Cloud Consul itself can read keys in this application.
  static boolean hasConfigLibrary() {
    return isPresent(CONFIG);
  }

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, null);
  }

  private static Rule rule(Consumer<Translation> action, String... names) {
    return new Rule(action, List.of(names));
  }

  private static Rule text(String name, String ours) {
    return rule(
        in -> in.value(name, Bindable.of(String.class)).ifPresent(text -> in.set(ours, text)),
        name);
  }

  private static Rule list(String name, String ours) {
    return rule(
        in -> in.value(name, Bindable.listOf(String.class)).ifPresent(list -> in.set(ours, list)),
        name);
  }

  private static Rule map(String name, String ours) {
    return rule(
        in -> in.map(name).forEach((key, value) -> in.set(ours + "[" + key + "]", value)), name);
  }

  private static Rule duration(String name, String ours) {
    return rule(in -> in.text(name).ifPresent(text -> in.set(ours, parseDuration(text))), name);
  }

  private static Rule normalized(String name, String ours) {
    return rule(
        in -> in.text(name).map(LocalInstance::normalize).ifPresent(text -> in.set(ours, text)),
        name);
  }

  private static Rule off(String name, String ours) {
    return rule(
        in -> {
          if (in.is(name, false)) {
            in.set(ours, false);
          }
        },
        name);
  }

  /// Returns a switch that applies to the starter only if this class of the library is absent.
  private static Rule handover(String name, String library, String ours) {
    return rule(
        in -> {
          if (!isPresent(library)) {
            off(name, ours).action().accept(in);
          }
        },
        name);
  }

  private static Rule ignored(String advice, String... names) {
    return rule(
        in -> Stream.of(names).filter(in::isSet).forEach(name -> in.warn(name, advice)), names);
  }

  /// Returns the rule for a flag of which one value describes what the starter always does.
  private static Rule only(boolean supported, String name, String advice) {
    return rule(
        in -> {
          if (in.is(name, !supported)) {
            in.warn(name, advice);
          }
        },
        name);
  }

  /// Without its key store, the client would trust other servers or present no certificate.
  private static Rule keyStore(String name, String... variables) {
    return rule(
        in -> {
          if (!in.isSet(name)) {
            return;
          }
          if (Stream.of(variables).anyMatch(variable -> System.getenv(variable) != null)) {
            in.warn(name, "it uses " + String.join(" or ", variables));
          } else {
            in.refuse(
                name,
                "set CONSUL_CACERT to the CA certificates, and CONSUL_CLIENT_CERT and"
                    + " CONSUL_CLIENT_KEY to the client certificate, as PEM files");
          }
        },
        name);
  }

  private static void mainSwitch(Translation in) {
    if (!in.is(".enabled", false) || in.isExplicit("enabled")) {
      return;
    }
    if (isPresent(CORE)) {
      in.warn(
          ".enabled",
          "it disables Spring Cloud Consul, which is on the class path. Set consul-kv.enabled to"
              + " true or false");
      return;
    }
    List<String> parts = List.of("config.enabled", "registration.enabled", "load-balancer.enabled");
    parts.forEach(part -> in.set(part, false));
    in.set(
        "enabled",
        Stream.concat(parts.stream(), Stream.of("discovery.enabled"))
            .anyMatch(part -> in.is("consul-kv." + part, true)));
  }

  private static void address(Translation in) {
    if (in.text(".host", ".port", ".scheme", ".path").isPresent()) {
      String host = in.text(".host").orElse("localhost");
      String start = host.contains("://") ? host : in.text(".scheme").orElse("http") + "://" + host;
      String path = ("/" + in.text(".path").orElse("") + "/").replaceAll("/+", "/");
      String port = in.text(".port").orElse("8500");
      in.set("addresses", start + ":" + port + path.substring(0, path.length() - 1));
    }
  }

  /// `consul.token` and `.token` include their environment variables. The names with hyphens match
  /// `CONSUL_TOKEN` and `SPRING_CLOUD_CONSUL_TOKEN` as system properties or in a file.
  private static void tokens(Translation in) {
    Optional<String> shared =
        in.text("consul.token", ".token", "consul-token", "spring-cloud-consul-token");
    Optional<String> config = in.text(".config.acl-token");
    in.text(".discovery.acl-token")
        .or(() -> shared)
        .or(() -> config)
        .ifPresent(token -> in.set(ClientSettings.Use.DISCOVERY.token, token));
    config.or(() -> shared).ifPresent(token -> in.set(ClientSettings.Use.CONFIG.token, token));
  }

  private static void host(Translation in) {
    Optional<String> host;
    if (in.is(".discovery.prefer-agent-address", true)) {
      host = Optional.of("");
    } else if (in.is(".discovery.prefer-ip-address", true)) {
      host = in.text(".discovery.ip-address");
    } else if (in.is(".discovery.prefer-ip-address", false)) {
      host = in.text(".discovery.hostname", "spring.cloud.client.hostname");
    } else {
      host = in.text(".discovery.hostname", ".discovery.ip-address");
    }
    host.ifPresent(value -> in.set("registration.host", value));
  }

  private static void derivedMetadata(Translation in) {
    in.text(".discovery.scheme")
        .map(scheme -> String.valueOf(scheme.equalsIgnoreCase("https")))
        .ifPresent(secure -> in.set("registration.metadata[secure]", secure));
    in.text(".discovery.instance-group")
        .ifPresent(group -> in.set("registration.metadata[group]", group));
    String key = in.text(".discovery.default-zone-metadata-name").orElse("zone");
    in.text(".discovery.instance-zone")
        .map(zone -> in.text("consul-kv.registration.zone").orElse(zone))
        .ifPresent(zone -> in.set("registration.metadata[" + key + "]", zone));
  }

  /// Any property of the HTTP check asks for one, unless Spring Cloud Consul would register none.
  private static void httpCheck(Translation in) {
    boolean isUnchecked = in.is(".discovery.register-health-check", false);
    if (isUnchecked) {
      in.set("registration.health-group", "");
    }
    if (isUnchecked
        || in.is(".discovery.heartbeat.enabled", true)
        || in.isSet(".discovery.health-check-headers")
        || in.isSet(".discovery.health-check-grpc-port")
        || in.isExplicit(CHECK + "path")
        || in.isExplicit(CHECK + "url")) {
      return;
    }
    Optional<String> url = in.text(".discovery.health-check-url");
    Optional<String> path = in.text(".discovery.health-check-path");
    List<String> details =
        Stream.of(
                ".discovery.health-check-interval",
                ".discovery.health-check-timeout",
                ".discovery.health-check-tls-skip-verify",
                ".discovery.management-port")
            .filter(in::isSet)
            .toList();
    if (url.isPresent()) {
      in.set(CHECK + "url", url.get());
    } else if (path.isPresent()) {
      in.set(CHECK + "path", path.get().startsWith("/") ? path.get() : "/" + path.get());
    } else if (!isPresent(HealthGroups.ENDPOINT)) {
      details.forEach(name ->
          in.warn(name, "there is no health endpoint to check. Set consul-kv." + CHECK + "path"));
    } else if (!details.isEmpty()) {
      in.set(CHECK + "path", HttpCheckTarget.healthPath(in::text));
    }
  }

  /// Accepts Spring's forms, where a plain number has seconds, and the agent's, such as `1m30s`.
  private static Duration parseDuration(String text) {
    if (!text.matches("(" + DURATION_PART.pattern() + ")+")) {
      return DurationStyle.detectAndParse(text, ChronoUnit.SECONDS);
    }
    return DURATION_PART
        .matcher(text)
        .results()
        .map(part -> {
          long unitNanos = DurationStyle.SIMPLE.parse("1" + part.group(2)).toNanos();
          return Duration.ofNanos(Math.round(Double.parseDouble(part.group(1)) * unitNanos));
        })
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static void healthGroup(Translation in) {
    String flag = ".discovery.heartbeat.use-actuator-health";
    Optional<String> group = in.text(".discovery.heartbeat.actuator-health-group");
    if (in.is(flag, false)) {
      in.set("registration.health-group", "");
    } else if (group.isPresent()) {
      in.set("registration.health-group", group.get());
    } else if (in.is(flag, true) && !in.isExplicit("registration.health-group")) {
      in.warn(
          flag, "heartbeats follow the readiness group. Set consul-kv.registration.health-group");
    }
  }
}
