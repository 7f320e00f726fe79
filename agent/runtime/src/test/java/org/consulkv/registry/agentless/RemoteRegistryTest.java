package org.consulkv.registry.agentless;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.ports.rpc.RpcPeer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteRegistryTest {
  @ParameterizedTest
  @CsvSource({
    "true,10.0.0.1:4000,10.0.1.1,10.0.1.1",
    "false,10.0.0.1:4000,10.0.1.1,''",
    "false,10.0.0.1:4000,10.0.0.1,10.0.0.1",
    "false,10.0.0.1:4000,010.0.0.1,''",
    "false,[fd00:0:0:0:0:0:0:1]:4000,fd00::1,fd00::1"
  })
  void aClientAgentIsTrustedOnlyWithItsOwnAddress(
      boolean isServer, String peer, String claimed, String trusted) {
    assertThat(RemoteRegistry.trusted(claimed, new RpcPeer(peer, "", "", isServer, "")))
        .isEqualTo(trusted);
  }
}
