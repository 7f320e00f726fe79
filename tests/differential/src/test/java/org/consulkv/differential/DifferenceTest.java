package org.consulkv.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.differential.Probe.Report;
import org.consulkv.differential.Stack.Application;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Shows that each deliberate difference exists, so that the guide lists no more than there are.
@ProcessTier
@ConsulTest
class DifferenceTest {
  private static final Path GUIDE = Path.of("../../docs/guides/spring-config.md");
  private static final String DATA = "config/shop/data";
  private static final String IP_ADDRESS = "(\\d+(\\.\\d+){3}|.*:.*)";
  private static final Launch WEB =
      Launch.of(
          Map.of(
              "spring.application.name", "shop",
              "spring.cloud.consul.config.enabled", "false",
              "server.port", "0"));

  /// An observation, and the regular expressions for its results with the two libraries.
  private record Example(Observation observation, String springCloudConsul, String starter) {}

  private interface Observation {
    String of(Stack stack) throws IOException;
  }

  private Testbed testbed;

  @BeforeEach
  void connect(TestConsul consul, @TempDir Path directory) {
    testbed = new Testbed(consul, directory);
  }

  @Test
  void theGuideListsExactlyTheseDifferences() throws IOException {
    String section =
        Files.readString(GUIDE).split("# Differences from Spring Cloud Consul\n", -1)[1];
    assertThat(Pattern.compile("(?m)^\\| `(.+?)` \\|").matcher(section).results())
        .map(row -> row.group(1))
        .containsExactlyElementsOf(Stream.of(Difference.values()).map(Difference::id).toList());
  }

  @ParameterizedTest
  @EnumSource
  void exists(Difference difference) throws IOException {
    Example example = example(difference);
    assertThat(example.observation().of(Stack.SPRING_CLOUD_CONSUL))
        .as("%s", Stack.SPRING_CLOUD_CONSUL)
        .matches(example.springCloudConsul());
    assertThat(example.observation().of(Stack.STARTER))
        .as("%s", Stack.STARTER)
        .matches(example.starter());
  }

  private Example example(Difference difference) throws IOException {
    return switch (difference) {
      case LOCAL_FILES -> {
        testbed.write(Map.of("config/application/probe/text", "key"));
        Map<String, String> files =
            Map.of(
                "application.yml",
                "spring.config.import: '" + Launch.IMPORT + "'",
                "application-dev.yml",
                "probe.text: file");
        yield new Example(
            text(
                new Launch(Map.of("spring.profiles.active", "dev"), Map.of(), files)
                    .with("spring.application.name", "shop")),
            "file",
            "key");
      }
      case DOCUMENTS ->
          new Example(
              text("yaml", "probe.text: a\n---\nspring.config.activate.on-profile: prod"),
              "unset",
              "a");
      case FILES_WITH_HYPHEN -> {
        testbed.write(
            Map.of("config/shop.yml", "probe.text: a", "config/shop-dev.yml", "probe.text: b"));
        yield new Example(text(importing("files")), "a", "b");
      }
      case NO_FILES -> new Example(text(importing("files")), ".*cannot be found", "unset");
      case UTF8_PROPERTIES -> new Example(text("properties", "probe.text=ü日"), "ü\\?", "ü日");
      case LIST_SHORTHAND -> {
        testbed.write(Map.of(DATA, "probe.hosts[]=a,b"));
        yield new Example(
            report(importing("properties"), Report.ENVIRONMENT),
            ".*probe.hosts\\[]=a,b.*",
            ".*probe.hosts\\[1]=b.*");
      }
      case YAML_EMPTY_MAPPING -> new Example(text("yaml", "probe.text: {}"), "unset", "");
      case YAML_DATES ->
          new Example(text("yaml", "probe.text: 2020-01-02"), ".*Jan.*2020", "2020-01-02");
      case YAML_WITHOUT_MAPPING ->
          new Example(text("yaml", "probe.text=a"), "unset", "(?s).*not a YAML mapping.*");
      case MAP_ORDER -> {
        testbed.write(Map.of(DATA, "probe.labels: {b: 1, c: 2, a: 3}"));
        yield new Example(report(importing("yaml"), Report.MAP_ORDER), ".*a,b,c.*", ".*b,c,a.*");
      }
      case INSTANCE_ID ->
          new Example(registered(WEB, "shop ID"), "shop-0", "shop-.+-(SERVER|MANAGEMENT)");
      case DEFAULT_ADDRESS ->
          new Example(
              registered(
                  WEB.with("spring.cloud.inetutils.ignored-interfaces", ".*"), "shop Address"),
              "(?!" + IP_ADDRESS + "$).+",
              IP_ADDRESS);
      case DEFAULT_CHECK -> new Example(this::checkTypes, "\\[http]", "\\[ttl]");
      case SECURE_METADATA -> new Example(registered(WEB, "shop Meta.secure"), "false", "unset");
      case MANAGEMENT_SERVICE ->
          new Example(
              registered(
                  WEB.with("management.server.port", String.valueOf(FreePort.next())),
                  "shop-management Port"),
              "MANAGEMENT",
              "unset");
      case CHECK_PORT -> new Example(this::checkedUrl, ".*:MANAGEMENT/readyz", ".*:SERVER/readyz");
      case HEALTHY_INSTANCES -> {
        testbed.addInstance(1, "passing", List.of(), Map.of());
        testbed.addInstance(2, "critical", List.of(), Map.of());
        yield new Example(
            report(importing("yaml"), Report.INSTANCES), ".*stock-2.*", "(?!.*stock-2).*stock-1.*");
      }
      case WEIGHT_METADATA -> {
        testbed.addInstance(1, "passing", List.of(), Map.of());
        yield new Example(
            report(importing("yaml"), Report.INSTANCES), "(?!.*weight).*stock-1.*", ".*weight=1.*");
      }
    };
  }

  private static Launch importing(String format) {
    return Launch.of(
        Map.of(
            "spring.application.name",
            "shop",
            "spring.profiles.active",
            "dev",
            "spring.config.import",
            Launch.IMPORT,
            "spring.cloud.consul.config.format",
            format));
  }

  private Observation text(String format, String data) {
    testbed.write(Map.of(DATA, data));
    return text(importing(format));
  }

  /// Observes the property `probe.text`, or the reason why the application does not start.
  private Observation text(Launch launch) {
    return stack -> {
      try {
        return testbed.values(stack, launch).getOrDefault("probe.text", "unset");
      } catch (IllegalStateException e) {
        return e.toString();
      }
    };
  }

  private Observation report(Launch launch, Report report) {
    return stack -> {
      try (Application application = testbed.start(stack, launch)) {
        return application.report(report).toString();
      }
    };
  }

  private Observation registered(Launch launch, String field) {
    return stack -> {
      try (Application application = testbed.start(stack, launch)) {
        return testbed.registration(application, false).getOrDefault(field, "unset");
      }
    };
  }

  private String checkedUrl(Stack stack) throws IOException {
    Launch launch =
        WEB.with("management.server.port", String.valueOf(FreePort.next()))
            .with("spring.cloud.consul.discovery.hostname", "localhost")
            .with("spring.cloud.consul.discovery.health-check-interval", "1s")
            .with("spring.cloud.consul.discovery.health-check-path", "/readyz");
    try (Application application = testbed.start(stack, launch)) {
      return testbed.registration(application, true).getOrDefault("check", "unset");
    }
  }

  private String checkTypes(Stack stack) throws IOException {
    try (Application application = testbed.start(stack, WEB)) {
      assertThat(testbed.registration(application, false)).isNotEmpty();
      return testbed.checkTypes().toString();
    }
  }
}
