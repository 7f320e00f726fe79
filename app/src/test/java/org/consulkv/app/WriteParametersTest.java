package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A write does what its parameters say, or nothing.
@ProcessTier
class WriteParametersTest {
  private final TestAgent agent = new TestAgent("");

  WriteParametersTest() throws IOException {}

  @BeforeEach
  void prepare() {
    Await.until(() -> agent.get("/v1/kv-history/a").startsWith("404"));
    for (String key : List.of("a", "a/b", "a/c/d")) {
      agent.put("/v1/kv/" + key, "1");
    }
  }

  @AfterEach
  void close() throws IOException {
    agent.close();
  }

  private String keys() {
    return agent.consul("kv", "get", "-recurse").replace('\n', ' ').strip();
  }

  @Test
  void routesThatConsulLacksRefuseUnknownParametersButNotTheCommonOnes() {
    String sync = "{\"Delete\": [\"b\"]}";
    for (String unknown : List.of("dry-run", "exclude=b", "CAS=1", "a%0Ab")) {
      for (String target :
          List.of(
              "kv-rollback/a/?recurse&at=now&",
              "kv-sync/a/?",
              "kv-purge/a?",
              "kv-renew/a?",
              "kv-heartbeat/a?",
              "health/outages/dismiss?service=s&",
              "catalog/maintenance/n?enable=true&")) {
        assertThat(agent.put("/v1/" + target + unknown, sync))
            .as(target + unknown)
            .startsWith("400")
            .contains("does not support the parameter")
            .doesNotContain("a\nb");
      }
    }
    assertThat(keys()).isEqualTo("a:1 a/b:1 a/c/d:1");
    String common = "&dc=dc1&stale&consistent&wait=1s&index=0&pretty&token=&ns=&partition=&peer=";
    assertThat(agent.put("/v1/kv-rollback/a/?recurse&at=now" + common, "")).startsWith("200");
    assertThat(agent.put("/v1/kv/a?dry-run&_=1", "2")).isEqualTo("200 true");
  }

  @Test
  void aSwitchThatIsFalseDoesNotWidenAWrite() {
    for (String value : List.of("false", "False", "0", "no")) {
      assertThat(agent.answer("DELETE", "/v1/kv/a?recurse=" + value, "")).isEqualTo("200 true");
      assertThat(agent.answer("DELETE", "/v1/kv/?recurse=" + value, "")).startsWith("400");
      assertThat(keys()).isEqualTo("a/b:1 a/c/d:1");
    }
    assertThat(agent.answer("DELETE", "/v1/kv/a/b?recurse=false&cas=1", "")).isEqualTo("200 false");
    assertThat(agent.put("/v1/kv-rollback/?all&recurse=false&at=now", "")).startsWith("400");
    for (String value : List.of("", "=", "=1", "=True", "=yes", "=recurse")) {
      agent.put("/v1/kv/a/b", "1");
      assertThat(agent.answer("DELETE", "/v1/kv/a?recurse" + value, "")).isEqualTo("200 true");
      assertThat(keys()).isEmpty();
    }
  }

  @Test
  void aConditionThatWouldBeIgnoredIsRefused() {
    for (String query : List.of("CAS=1", "Cas=0", "Acquire=s", "RELEASE=s", "TTL=1s", "DC=dc2")) {
      assertThat(agent.put("/v1/kv/a?" + query, "2")).startsWith("400").contains("lower case");
    }
    assertThat(agent.answer("DELETE", "/v1/kv/a?CAS=1", "")).startsWith("400");
    assertThat(agent.consul("kv", "put", "-modify-index=1", "a", "2"))
        .startsWith("1 ")
        .contains("without -cas");
    assertThat(keys()).isEqualTo("a:1 a/b:1 a/c/d:1");
    assertThat(agent.put("/v1/kv/a?DC=dc1&Pretty&Token=", "2")).isEqualTo("200 true");
  }

  @Test
  void listOptionsApplyToAllNamesOfARecursiveList() {
    assertThat(names("-filter=Size == 1")).isEqualTo("a\na/b\na/c/d\n");
    assertThat(names("-limit=5")).isEqualTo("a\na/b\na/c/d\n");
    assertThat(names("-count")).isEqualTo("3\n");
    assertThat(names("-depth=1")).isEqualTo("a\na/\n");
  }

  private String names(String option) {
    return agent.consul("kv", "get", "-recurse", "-keys", option);
  }
}
