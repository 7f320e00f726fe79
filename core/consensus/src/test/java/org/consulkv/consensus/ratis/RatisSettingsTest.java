package org.consulkv.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.rpc.RpcLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisSettingsTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void passesOnWhetherElectionsBeginWithAPreVote(boolean preVote) {
    assertThat(RaftServerConfigKeys.LeaderElection.preVote(settings(1, preVote)))
        .isEqualTo(preVote);
  }

  /// With a shorter interval, autopilot reports the followers of an idle leader as unhealthy.
  @ParameterizedTest
  @ValueSource(ints = {1, 5, 10})
  void reportsHalfOfTheElectionTimeoutAsTheHeartbeatInterval(int multiplier) {
    assertThat(RatisLogConfig.heartbeatInterval(multiplier).multipliedBy(2))
        .hasMillis(
            RaftServerConfigKeys.Rpc.timeoutMin(settings(multiplier, true))
                .toLong(TimeUnit.MILLISECONDS));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 10})
  void reportsTheLongestElectionTimeoutThatRatisUses(int multiplier) {
    assertThat(RatisLogConfig.maxElectionTimeout(multiplier))
        .hasMillis(
            RaftServerConfigKeys.Rpc.timeoutMax(settings(multiplier, true))
                .toLong(TimeUnit.MILLISECONDS));
  }

  private static RaftProperties settings(int multiplier, boolean preVote) {
    var config =
        new RatisLogConfig(
            "a",
            InetSocketAddress.createUnresolved("a", 1),
            Path.of("raft"),
            List.of(),
            true,
            multiplier,
            preVote,
            () -> RatisLogConfig.Snapshots.DEFAULT,
            LogLimits.DEFAULT,
            Optional::empty,
            RpcLimits.DEFAULT,
            RaftObserver.NONE);
    return RatisSettings.of(config, false, RatisSettings.entryBytes(config.limits()));
  }
}
