package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.consulkv.rpc.RpcLimits;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisSettingsTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void passesOnWhetherElectionsBeginWithAPreVote(boolean preVote) {
    var config =
        new RatisLogConfig(
            "a",
            InetSocketAddress.createUnresolved("a", 1),
            Path.of("raft"),
            List.of(),
            true,
            1,
            preVote,
            () -> RatisLogConfig.Snapshots.DEFAULT,
            LogLimits.DEFAULT,
            Optional::empty,
            RpcLimits.DEFAULT,
            RaftObserver.NONE);
    assertThat(RaftServerConfigKeys.LeaderElection.preVote(RatisSettings.of(config, false)))
        .isEqualTo(preVote);
  }
}
