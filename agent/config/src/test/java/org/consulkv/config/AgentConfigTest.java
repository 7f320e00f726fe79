package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.checks.CheckSettings;
import org.consulkv.config.AgentConfig.LeaveConfig;
import org.consulkv.config.AgentConfig.ProcessConfig;
import org.consulkv.config.AgentConfig.QueryConfig;
import org.consulkv.config.AgentConfig.RoleConfig;
import org.consulkv.config.AgentConfig.SessionConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.api.CacheConfig;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.api.LimitConfig;
import org.consulkv.config.api.RequestLimitConfig;
import org.consulkv.config.api.UiConfig;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.config.cluster.AddressConfig.UnixSocketConfig;
import org.consulkv.config.cluster.GossipConfig;
import org.consulkv.config.cluster.GossipTimings;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.config.cluster.PortConfig;
import org.consulkv.config.cluster.RaftConfig;
import org.consulkv.config.cluster.RaftConfig.SnapshotCommandConfig;
import org.consulkv.config.cluster.RaftConfig.SnapshotSchedule;
import org.consulkv.config.definition.Definitions;
import org.consulkv.config.health.CheckConfig;
import org.consulkv.config.security.AclConfig;
import org.consulkv.config.security.AclTokensConfig;
import org.consulkv.config.telemetry.CertificateTelemetryConfig;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.config.telemetry.OtlpConfig;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.catalog.Locality;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentConfigTest {
  @TempDir Path folder;

  /// All defaults. A change here affects operators.
  @Test
  void hasTheDefaultsOfConsul() {
    AgentConfig config = new ConfigFiles(folder).check("x.hcl", "");
    assertThat(config.node())
        .isEqualTo(
            new NodeConfig(
                "n",
                Optional.empty(),
                "dc1",
                "dc1",
                "consul.",
                Map.of(),
                Locality.NONE,
                true,
                false));
    assertThat(config.role()).isEqualTo(new RoleConfig(false, false, false, 0, false));
    assertThat(config.addresses())
        .isEqualTo(
            new AddressConfig(
                "0.0.0.0",
                "0.0.0.0",
                "0.0.0.0",
                "0.0.0.0",
                "0.0.0.0",
                List.of("127.0.0.1"),
                List.of(new ListenAddress.Tcp("127.0.0.1", 8500)),
                List.of(),
                List.of(new ListenAddress.Tcp("127.0.0.1", 8600)),
                new UnixSocketConfig("", "", "")));
    assertThat(config.ports()).isEqualTo(new PortConfig(8600, 8500, -1, -1, -1, 8301, 8302, 8300));
    assertThat(config.raft())
        .isEqualTo(
            new RaftConfig(
                3,
                5,
                true,
                16384,
                Duration.ofSeconds(30),
                10240,
                Duration.ofSeconds(7),
                seconds(5),
                AutopilotConfig.DEFAULT,
                new SnapshotSchedule(
                    Duration.ZERO,
                    30,
                    Optional.empty(),
                    new SnapshotCommandConfig(List.of(), Duration.ofMinutes(10))),
                Duration.ofDays(7)));
    assertThat(config.gossip())
        .isEqualTo(
            new GossipConfig(
                pool(
                    new GossipTimings(
                        Duration.ofMillis(200), 3, seconds(1), Duration.ofMillis(500), 4, 4)),
                pool(new GossipTimings(Duration.ofMillis(500), 4, seconds(5), seconds(3), 6, 4)),
                Optional.empty(),
                new GossipConfig.Encrypt("", true, true, true)));
    var retry = new JoinConfig.Retry(List.of(), List.of(), seconds(30), 0);
    assertThat(config.join()).isEqualTo(new JoinConfig(retry, retry, false));
    assertThat(config.limits())
        .isEqualTo(
            new LimitConfig(
                200,
                seconds(5),
                seconds(5),
                100,
                seconds(60),
                Double.POSITIVE_INFINITY,
                1000,
                512 * 1024,
                512 * 1024,
                new RequestLimitConfig(RequestLimitConfig.Mode.DISABLED, -1, -1)));
    assertThat(config.http())
        .isEqualTo(
            new HttpConfig(
                List.of(),
                Map.of(),
                List.of(),
                List.of(),
                List.of(),
                true,
                1 << 20,
                seconds(10),
                HttpConfig.Timeouts.NONE,
                true,
                false));
    assertThat(config.dns())
        .isEqualTo(
            new DnsConfig(
                Optional.empty(),
                List.of(),
                false,
                seconds(2),
                true,
                Duration.ofDays(3650),
                Duration.ZERO,
                Map.of(),
                false,
                3,
                0,
                false,
                true,
                true,
                new DnsConfig.Soa(3600, 600, 86_400, 0),
                false,
                Duration.ZERO,
                ""));
    assertThat(config.ui()).isEqualTo(new UiConfig(false, "", "/ui/", Map.of()));
    assertThat(config.queries())
        .isEqualTo(
            new QueryConfig(Duration.ofMinutes(5), Duration.ofMinutes(10), Duration.ZERO, true));
    assertThat(config.cache()).isEqualTo(new CacheConfig(Double.POSITIVE_INFINITY, 2));
    assertThat(config.sessions()).isEqualTo(new SessionConfig(Duration.ZERO));
    assertThat(config.acl())
        .isEqualTo(
            new AclConfig(
                false,
                "allow",
                "extend-cache",
                false,
                false,
                false,
                seconds(30),
                new AclTokensConfig("", "", "", "", "", "", "")));
    assertThat(config.checks())
        .isEqualTo(new CheckConfig(Duration.ofMinutes(5), 4096, false, false, false, false));
    assertThat(config.log())
        .isEqualTo(
            new LogConfig(
                LogLevel.INFO,
                false,
                "",
                0,
                Duration.ofHours(24),
                0,
                false,
                "LOCAL0",
                Duration.ofMillis(500)));
    assertThat(config.telemetry())
        .isEqualTo(
            new TelemetryConfig(
                "consul",
                false,
                Duration.ZERO,
                List.of(),
                true,
                false,
                StatsdConfig.NONE,
                new OtlpConfig("", Map.of(), Duration.ofMinutes(1)),
                new CertificateTelemetryConfig(true, Duration.ofMinutes(5), 7, 30, 90, false)));
    assertThat(config.leave()).isEqualTo(new LeaveConfig(true, false, false));
    assertThat(config.process())
        .isEqualTo(
            new ProcessConfig(
                Optional.of(Path.of("/tmp/consul-kv-no-such")), Optional.empty(), false, false));
  }

  @Test
  void hasOtherDefaultsInDevMode() {
    AgentConfig config =
        ConfigLoader.check(new ConfigInput(true, List.of(), Optional.empty(), List.of(), List.of()))
            .config();
    assertThat(config.role()).isEqualTo(new RoleConfig(true, true, false, 0, false));
    assertThat(config.addresses().bind()).isEqualTo("127.0.0.1");
    assertThat(config.addresses().advertise()).isEqualTo("127.0.0.1");
    assertThat(config.ports().grpc()).isEqualTo(8502);
    assertThat(config.raft().multiplier()).isEqualTo(1);
    assertThat(config.ui().enabled()).isTrue();
    assertThat(config.log().level()).isEqualTo(LogLevel.DEBUG);
    assertThat(config.leave()).isEqualTo(new LeaveConfig(false, true, false));
    assertThat(config.process())
        .isEqualTo(new ProcessConfig(Optional.empty(), Optional.empty(), true, false));
  }

  /// These components cannot see the configuration, and have defaults for use without it.
  @Test
  void agreesWithTheDefaultsOfLowerLayers() {
    AgentConfig config = new ConfigFiles(folder).check("x.hcl", "");
    assertThat(config.checks().settings()).isEqualTo(CheckSettings.DEFAULT);
    assertThat(config.definitions()).isEqualTo(Definitions.NONE);
  }

  private static GossipConfig.Pool pool(GossipTimings timings) {
    return new GossipConfig.Pool(timings, Duration.ofDays(3), List.of());
  }

  private static Duration seconds(long count) {
    return Duration.ofSeconds(count);
  }
}
