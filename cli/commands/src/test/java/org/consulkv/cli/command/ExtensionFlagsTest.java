package org.consulkv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An agent of Consul ignores parameters that it does not know, and reports success.
class ExtensionFlagsTest {
  @AutoClose private final FakeAgent consul = new FakeAgent().asConsul();
  private final CliRunner shell = CliRunner.of(consul);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv put -ttl=1s a 1",
        "kv put -message=why a 1",
        "kv put -check=c a 1",
        "kv put -http=http://{value}/ a 1",
        "kv put -acquire -session=s -fence a 1",
        "kv delete -message=why a",
        "kv get -at=5m a",
        "kv get -ttl a",
        "kv get -passing a",
        "kv get -recurse -filter=x a",
        "kv get -keys -limit=1 a",
        "kv ls -depth=1 a",
        "kv ls -passing a",
        "kv diff -from=5m a",
        "kv watch -passing a",
        "watch -type=keyprefix -prefix=a -passingonly=true",
        "watch -type=key -key=a -state=critical",
        "kv import [{\"key\":\"a\"},{\"key\":\"b\",\"ttl\":\"1s\"}]",
        "kv import [{\"key\":\"a\"},{\"key\":\"b\",\"binding\":{}}]"
      })
  void refusesOurOptionsBeforeItTouchesAKey(String line) {
    consul.on("GET /v1/agent/services", 200, "{}");
    assertThat(shell.run(line.split(" "))).isEqualTo(1);
    assertThat(shell.err()).contains("needs an agent of consul-kv");
    assertThat(consul.requests()).isSubsetOf(FakeAgent.PROBE, "GET /v1/agent/services");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv put a 1", "kv put -fence=false a 1", "kv import [{\"key\":\"a\"}]"})
  void asksNothingForTheOptionsOfConsul(String line) {
    consul.otherwise(200, "true");
    assertThat(shell.run(line.split(" "))).isZero();
    assertThat(consul.requests()).singleElement().asString().startsWith("PUT /v1/kv/a");
  }
}
