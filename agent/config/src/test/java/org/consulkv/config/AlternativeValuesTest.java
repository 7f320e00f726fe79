package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Empty, omitted and unusual values, as observed with Consul.
class AlternativeValuesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bind_addr = "[::]" | bind_addr = "::"
          client_addr = "[::1] 127.0.0.1" | client_addr = "::1 127.0.0.1"
          raft_snapshot_threshold = 0 raft_trailing_logs = 0 | ''
          raft_snapshot_interval = "0s" reconnect_timeout = "0s" | ''
          gossip_wan { probe_interval="3s" } | gossip_wan {probe_interval="3s" probe_timeout="1.5s"}
          gossip_wan { probe_interval="2s" } | gossip_wan { probe_interval="2s" probe_timeout="1s" }
          service { name = "a" weights { passing = 1 } } | service { name = "a" }
          service { name = "a" weights { warning = 1 } } | service { name = "a" }
          check { id = "a" ttl = "1s" } | check { id = "a" name = "" ttl = "1s" }
          """)
  void meanTheSame(String one, String other) {
    assertThat(load(one)).isEqualTo(load(other));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          advertise_addr_wan = "[::]" | Advertise WAN address cannot be
          advertise_addr_ipv4 = "::1" | must be an ipv4 address
          advertise_addr_wan_ipv6 = "10.0.0.1" | must be an ipv6 address
          check { ttl = "1s" } | Missing check name
          """)
  void refusesInvalidValues(String text, String message) {
    assertThatThrownBy(() -> load(text)).hasMessageContaining(message);
  }

  private AgentConfig load(String text) {
    return new ConfigFiles(folder).check("x.hcl", text);
  }
}
