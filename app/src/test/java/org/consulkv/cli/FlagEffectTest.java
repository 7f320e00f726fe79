package org.consulkv.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.flag.FlagSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No flag is silently without effect: a command uses it, or names it in a warning.
class FlagEffectTest {
  private static final String IGNORED = "X-Consul-Ignored-Parameters: ";
  private static final String ENTRY = "[{\"Key\":\"a\",\"Value\":\"MQ==\"}]";

  @Test
  void everyFlagOfEveryCommandIsReportedUntilTheCommandReadsIt() throws FlagError {
    int checked = 0;
    for (String command : AllCommands.TABLE.names()) {
      for (List<Flag> section : flags(command).sections().values()) {
        for (Flag flag : section) {
          FlagSet flags = flags(command);
          var _ = flags.parse(List.of("-" + flag.name() + "=" + otherThanDefault(flag)));
          assertThat(flags.withoutEffect()).as(command).containsExactly(flag.name());
          String _ = flags.given().getFirst().flag().text();
          assertThat(flags.withoutEffect()).as(command).isEmpty();
          checked++;
        }
      }
    }
    assertThat(checked).isGreaterThan(500);
  }

  private static FlagSet flags(String command) {
    return requireNonNull(AllCommands.TABLE.find(command)).flags();
  }

  private static String otherThanDefault(Flag flag) {
    if (!flag.label().contains("=") || flag.label().endsWith("=BOOL")) {
      return flag.defaultValue().equals("true") ? "false" : "true";
    }
    return flag.label().endsWith("=DURATION") ? "77s" : "77";
  }

  @ParameterizedTest
  @CsvSource({
    "kv put -stale a 1, stale",
    "kv put -stale=false a 1,",
    "kv put -datacenter=dc2 a 1,",
    "kv put -cas -modify-index=1 -acquire -session=s a 1, acquire",
    "acl policy list -meta -format=json,",
    "kv get -stale a,",
    "catalog datacenters -stale, stale",
    "watch -type=key -key=a -filter=x, filter",
    "watch -type=nodes -filter=x,",
    "watch -type=connect_leaf -service=a -datacenter=dc2,",
    "kv put -session=s a 1, session",
    "kv get -separator=: a, separator",
    "services deregister -datacenter=dc2 -id=web, datacenter",
    "catalog services -node=n -node-meta=a=b, node-meta"
  })
  void warnsAboutFlagsThatTheOtherArgumentsMakeUseless(String line, String ignored) {
    try (FakeAgent agent = new FakeAgent()) {
      agent
          .on("PUT /v1/kv/a", 200, "true")
          .on("GET /v1/acl/policies", 200, "[]")
          .on("PUT /v1/kv/a?cas=1", 200, "true")
          .on("PUT /v1/kv/a?dc=dc2", 200, "true")
          .on("GET /v1/kv/a?stale=", 200, ENTRY)
          .on("GET /v1/kv/a", 200, ENTRY)
          .on("PUT /v1/agent/service/deregister/web?dc=dc2", 200, "", IGNORED + "dc")
          .on("GET /v1/catalog/datacenters?stale=", 200, "[]", IGNORED + "stale")
          .on("GET /v1/agent/self", 200, "{}")
          .on("GET /v1/agent/services", 200, "{}")
          .on("GET /v1/agent/services?dc=dc2", 200, "{}", IGNORED + "dc")
          .on("GET /v1/agent/connect/ca/leaf/a?dc=dc2", 200, "{}", "X-Consul-Index: 1")
          .on("GET /v1/kv/a?filter=x", 200, ENTRY, "X-Consul-Index: 1", IGNORED + "filter")
          .on("GET /v1/catalog/nodes?filter=x", 200, "[]", "X-Consul-Index: 1")
          .on("GET /v1/catalog/node/n", 200, "{\"Services\":{\"w\":{\"Service\":\"w\"}}}");
      CliRunner shell = CliRunner.of(agent);
      assertThat(shell.run(line.split(" "))).as(shell::err).isZero();
      assertThat(shell.err())
          .isEqualTo(
              ignored == null ? "" : "Warning: -" + ignored + " has no effect in this command\n");
    }
  }
}
