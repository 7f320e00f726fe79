package org.consulkv.checks.definition;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.CheckSettings;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Test;

class CheckDefinitionTest {
  private static CheckDefinitionBuilder check() {
    return new CheckDefinitionBuilder().id("c");
  }

  @Test
  void needsAnIntervalUnlessItHasATtl() {
    assertThat(check().http("http://x").build().fault())
        .hasValue("Interval must be > 0 for Script, HTTP, H2PING, or TCP checks");
    assertThat(check().http("http://x").interval(ofSeconds(1)).build().fault()).isEmpty();
  }

  @Test
  void needsATtlIfItHasNothingElse() {
    String missing = "TTL must be > 0 for TTL checks";
    assertThat(check().build().fault()).hasValue(missing);
    assertThat(check().interval(ofSeconds(1)).build().fault()).hasValue(missing);
    assertThat(check().dockerContainerId("a").interval(ofSeconds(1)).build().fault())
        .hasValue(missing);
    assertThat(check().ttl(ofSeconds(-1)).build().fault()).hasValue(missing);
    assertThat(check().ttl(ofSeconds(1)).build().fault()).isEmpty();
  }

  @Test
  void hasATtlOrAnInterval() {
    assertThat(check().ttl(ofSeconds(1)).interval(ofSeconds(1)).build().fault())
        .hasValue("Interval and TTL cannot both be specified");
  }

  @Test
  void needsNeitherAsAnAlias() {
    assertThat(check().aliasService("a").ttl(ofSeconds(1)).build().fault())
        .hasValue("TTL must be not be set for Alias checks");
    assertThat(check().aliasService("a").build().fault()).isEmpty();
  }

  @Test
  void rejectsANegativeOutputSize() {
    assertThat(check().ttl(ofSeconds(1)).outputMaxSize(-1).build().fault())
        .hasValue("MaxOutputMaxSize must be positive");
  }

  @Test
  void rejectsAHigherThresholdForWarningThanForCritical() {
    assertThat(check().ttl(ofSeconds(1)).thresholds(0, 3, 2).build().fault()).isPresent();
  }

  @Test
  void hasOneTypeEvenIfSeveralAreDefined() {
    assertThat(check().http("http://x").tcp("y:1").build().type().text()).isEqualTo("http");
  }

  @Test
  void takesTheFirstOfSeveralTypes() {
    CheckDefinitionBuilder check =
        check()
            .aliasNode("n")
            .grpc("a:1")
            .h2ping("a:1")
            .http("http://a")
            .tcp("a:1")
            .udp("a:1")
            .dockerContainerId("a")
            .args(List.of(""))
            .osService("a");

    assertThat(
            List.of(
                check.build(),
                check.aliasNode("").build(),
                check.grpc("").build(),
                check.h2ping("").build(),
                check.http("").build(),
                check.tcp("").build(),
                check.udp("").build(),
                check.dockerContainerId("").build(),
                check.args(List.of()).build(),
                check.osService("").build()))
        .extracting(it -> it.type().text())
        .containsExactly(
            "alias",
            "grpc",
            "h2ping",
            "http",
            "tcp",
            "udp",
            "docker",
            "script",
            "os_service",
            "ttl");
  }

  @Test
  void countsAContainerAndItsCommandAsOneType() {
    CheckDefinitionBuilder docker = check().dockerContainerId("a").args(List.of("true"));

    assertThat(docker.build().probe().hasSeveralTypes()).isFalse();
    assertThat(docker.tcp("a:1").build().probe().hasSeveralTypes()).isTrue();
    assertThat(docker.args(List.of()).build().probe().hasSeveralTypes()).isTrue();
    assertThat(docker.dockerContainerId("").build().probe().hasSeveralTypes()).isFalse();
  }

  @Test
  void treatsCommandsInContainersAsScripts() {
    CheckDefinition script = check().args(List.of("true")).build();
    CheckDefinition docker = new CheckDefinitionBuilder(script).dockerContainerId("a").build();
    CheckDefinition unit = check().osService("nginx").build();

    assertThat(List.of(script, docker, unit))
        .filteredOn(
            it -> CheckSettings.DEFAULT.refusal(it, CheckSettings.Origin.REMOTE).isPresent())
        .containsExactly(script, docker);
  }

  @Test
  void hasTheTypeOfItsFields() {
    assertThat(check().build().type().text()).isEqualTo("ttl");
    assertThat(check().args(List.of("true")).build().type().text()).isEqualTo("script");
    assertThat(check().args(List.of("true")).dockerContainerId("a").build().type().text())
        .isEqualTo("docker");
    assertThat(check().grpc("a:1").build().type().text()).isEqualTo("grpc");
    assertThat(check().h2ping("a:1").build().type().text()).isEqualTo("h2ping");
    assertThat(check().udp("a:1").build().type().text()).isEqualTo("udp");
    assertThat(check().osService("nginx").build().type().text()).isEqualTo("os_service");
    assertThat(check().aliasNode("n").build().type().text()).isEqualTo("alias");
  }

  @Test
  void runsCommandsOnlyIfTheSettingsAllowThem() {
    CheckDefinition script = check().args(List.of("true")).interval(ofSeconds(1)).build();
    CheckSettings off = CheckSettings.DEFAULT;
    CheckSettings local = new CheckSettings(4096, false, false, true);
    CheckSettings on = new CheckSettings(4096, false, true, false);
    assertThat(off.refusal(script, CheckSettings.Origin.LOCAL)).isPresent();
    assertThat(local.refusal(script, CheckSettings.Origin.LOCAL)).isEmpty();
    assertThat(local.refusal(script, CheckSettings.Origin.REMOTE)).isPresent();
    assertThat(on.refusal(script, CheckSettings.Origin.REMOTE)).isEmpty();
    assertThat(off.refusal(check().ttl(ofSeconds(1)).build(), CheckSettings.Origin.REMOTE))
        .isEmpty();
  }

  @Test
  void hasFactoriesThatSetOnlyTheirFields() {
    assertThat(CheckDefinition.EMPTY).isEqualTo(new CheckDefinitionBuilder().build());
    assertThat(CheckDefinition.ofTcp("n", "a:1", ofSeconds(1)))
        .isEqualTo(
            new CheckDefinitionBuilder().name("n").tcp("a:1").interval(ofSeconds(1)).build());
    assertThat(CheckDefinition.ofAlias("n", "web"))
        .isEqualTo(new CheckDefinitionBuilder().name("n").aliasService("web").build());
  }

  @Test
  void keepsItsOtherFieldsInACopy() {
    CheckDefinition check = RecordVariants.sample(CheckDefinition.class);
    assertThat(check.withIdentity("i", "n", "s"))
        .isEqualTo(new CheckDefinitionBuilder(check).id("i").name("n").serviceId("s").build());
    CheckDefinition bare = new CheckDefinitionBuilder(check).id("").token("").build();
    assertThat(bare.withDefaultId().withDefaultToken("t"))
        .isEqualTo(new CheckDefinitionBuilder(check).id(check.name()).token("t").build());
    assertThat(check.withDefaultId().withDefaultToken("t")).isEqualTo(check);
  }

  @Test
  void isEqualToTheResultOfItsBuilder() {
    CheckDefinition check = check().http("http://x").interval(ofSeconds(1)).build();
    assertThat(new CheckDefinitionBuilder(check).build()).isEqualTo(check);
  }
}
