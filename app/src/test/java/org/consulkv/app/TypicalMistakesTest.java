package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The mistakes of a new user: each message contains the correction, and the correction works.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class TypicalMistakesTest {
  private final TestAgent open = new TestAgent("");
  private final TestAgent secured =
      new TestAgent(
          """
          acl { enabled = true, default_policy = "deny", tokens { master = "root", agent = "root" } }
          """);

  TypicalMistakesTest() throws IOException {}

  @BeforeAll
  void writeKeys() {
    Await.until(() -> open.get("/v1/kv-history/a").startsWith("404"));
    Await.until(() -> secured.get("/v1/catalog/services?token=root").contains("\"consul\""));
    assertThat(secured.put("/v1/kv/k?token=root", "v")).isEqualTo("200 true");
    assertThat(open.put("/v1/kv/app/color", "blue")).isEqualTo("200 true");
  }

  @AfterAll
  void close() throws IOException {
    open.close();
    secured.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kv set k v | mean "consul kv put | kv put k v
          kv rm k | mean "consul kv delete | kv delete k
          kv put k -ttl=30s | consul kv put -ttl=30s k | kv put -ttl=30s k
          kv put k -ttl=30s | consul kv put -- k -ttl=30s | kv put -- k -ttl=30s
          kv put k v -ttl=30s | consul kv put -ttl=30s k v | kv put -ttl=30s k v
          kv get app/ -recurse | consul kv get -recurse app/ | kv get -recurse app/
          kv get -recursive app/ | Did you mean -recurse? | kv get -recurse app/
          kv get app/* | not a wildcard | kv get -recurse app/
          kv get app/ | add -recurse | kv get -recurse app/
          kv get -datacenter=x app/color | datacenters: dc1. | kv get -datacenter=dc1 app/color
          kv put -http=localhost:8080 h | http://localhost:8080 | kv put -http=http://localhost:8080 h
          kv put -http={value} v h:1 | http://{value}/ | kv put -http=http://{value}/ v h:1
          kv put -tcp=localhost t | localhost:8080 | kv put -tcp=localhost:8080 t
          kv put -grpc=localhost g | localhost:8080 | kv put -grpc=localhost:8080 g
          """)
  void refusesWithTheCorrection(String mistake, String message, String corrected) {
    assertThat(run(open, mistake)).startsWith("1 ").contains(message);
    assertThat(run(open, corrected)).matches("(?s)(Success!|.*blue).*");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kv put size=3 | KEY VALUE with a space
          kv put motd hello world | quotes
          kv put a//b v | must not contain //
          kv get -recurse -filter=host app | compares a field
          kv renew app/color | -ttl=30s
          kv history app/ | -recurse
          kv put -acquire -session=me k | consul lock
          maint -enable -service=absent | consul catalog service
          force-leave absent | consul members
          monitor -log-level=verbose | debug
          snapshot restore pom.xml | consul kv import
          agent -server | -data-dir
          kv put file pom.xml | @pom.xml
          services register -name=a -address=h:1 | only a host
          kv delete app/* | not a wildcard
          kv get -passing absent | consul kv health
          kv watch app/ echo hi | consul watch -type=keyprefix
          kv diff a b | -from and -to
          kv sync absent/ config | DIRECTORY PREFIX
          health backends/ | consul kv health
          members -status=up | alive
          catalog nodes web | -service=NAME
          kv put -cas app/color red | -modify-index
          kv put -cas -modify-index=1 app/color red | consul kv get -detailed
          kv delete -cas -modify-index=1 app/color | consul kv get -detailed
          tls cert create -server -ca=absent.pem | consul tls ca create
          """)
  void hintsAtTheNextStep(String mistake, String hint) {
    assertThat(run(open, mistake)).containsSubsequence("Hint: ", hint);
  }

  @Test
  void listsTheInstancesOfAService() {
    run(open, "services register -name=payments -address=10.0.0.7 -port=8080 -tag=v2");

    assertThat(run(open, "catalog service payments"))
        .containsPattern("payments +node1 +10.0.0.7:8080 +passing +v2");
    assertThat(run(open, "catalog service -tag=v1 payments")).startsWith("No instances");
  }

  @Test
  void namesANearKeyOnlyOnATerminalAndWithinTheRightsOfTheToken() {
    secured.put("/v1/kv/shop/db/host?token=root", "h");
    secured.put("/v1/kv/shop/db/password?token=root", "p");
    String rules =
        "key_prefix \"\" { policy = \"read\" } key \"shop/db/password\" { policy = \"deny\" }";
    secured.consul("acl", "policy", "create", "-token=root", "-name=near", "-rules=" + rules);
    String token = "-token=00000000-0000-4000-8000-000000000001";
    run(
        secured,
        "acl token create -token=root -policy-name=near " + token.replace("token", "secret"));

    for (String typo : List.of("shop/db/hots", "shop/bd/host", "shops/db/host")) {
      assertThat(secured.consul(true, "kv", "get", token, typo)).contains("mean \"shop/db/host\"?");
      assertThat(secured.consul("kv", "get", token, typo)).doesNotContain("Hint");
    }
    assertThat(secured.consul(true, "kv", "get", token, "shop/db/pasword"))
        .doesNotContain("password");
  }

  @ParameterizedTest
  @CsvSource({
    "http_port = 1, ports { http = ",
    "default_policy = 1, acl { default_policy = ",
    "bind = 1, bind_addr"
  })
  void namesTheKeyOfAFlagAndTheBlockOfAKey(String setting, String correction) {
    assertThat(open.consul("agent", "-hcl=" + setting)).startsWith("1 ").contains(correction);
  }

  @Test
  void storesANegativeNumberButNoOption() {
    assertThat(run(open, "kv put n -5")).isEqualTo("Success! Data written to: n\n");
    assertThat(run(open, "kv put n -ttl=30s")).startsWith("1 ");
    assertThat(run(open, "kv get n")).isEqualTo("-5\n");
  }

  @Test
  void countsTheKeysThatRemainInAFolder() {
    run(open, "kv put old/a");
    run(open, "kv put old/b/c");
    assertThat(run(open, "kv delete old/")).startsWith("Success!").contains("2 keys", "-recurse");
    run(open, "kv delete -recurse old/");
    assertThat(run(open, "kv delete old/")).isEqualTo("Success! Deleted key: old/\n");
  }

  @Test
  void namesTheSizeTheLimitAndTheSetting() {
    assertThat(run(open, "kv put big " + "x".repeat(600_000)))
        .contains("600000", "524288", "limits.kv_max_value_size");
  }

  @ParameterizedTest
  @ValueSource(strings = {"index (\\d+)", "index \\d+ \\((\\S+)\\)"})
  void namesTheEarliestPointOfTheHistory(String point) {
    run(open, "kv put young v");
    String error = run(open, "kv rollback -at=1h young");
    String at = error.replaceAll("(?s).*410.*earliest possible point is " + point + ".*", "$1");
    assertThat(open.consul("kv", "rollback", "-at=" + at, "young")).startsWith("Success!");
  }

  @Test
  void namesTheLineBreakThatEchoAddsToAnAddress() {
    assertThat(run(open, "kv put -tcp={value} echoed h:1\n")).contains("line break");
  }

  @ParameterizedTest
  @ValueSource(strings = {"policy", "role"})
  void saysHowToFindAPolicyOrRole(String kind) {
    assertThat(run(secured, "acl token create -token=root -" + kind + "-name=absent"))
        .contains("consul acl " + kind + " list");
  }

  @Test
  void explainsAMissingOrWrongToken() {
    assertThat(run(secured, "kv get k"))
        .contains("403", "key:read", "No token", "CONSUL_HTTP_TOKEN");
    assertThat(run(secured, "kv get -token=wrong k")).contains("403", "from -token is unknown");
    assertThat(run(secured, "kv get -token=root k")).isEqualTo("v\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "members",
        "catalog services",
        "catalog nodes",
        "kv get -keys",
        "kv export -partial"
      })
  void saysThatAccessControlHidesResults(String command) {
    assertThat(run(secured, command)).contains("hide results", "Pass a token with -token");
    assertThat(run(secured, command + " -token=anonymous")).contains("hide results that the token");
    assertThat(run(secured, command + " -token=root")).doesNotContain("Hint");
  }

  private static String run(TestAgent agent, String line) {
    return agent.consul(line.split(" "));
  }

  @Test
  void choosesNoHintByTheWordsOfAnError() {
    assertThat(open.consul("kv", "get", "Invalid filter"))
        .contains("Invalid filter")
        .doesNotContain("Hint");
  }

  @Test
  void doesNotBlameAnExistingPolicyForARefusedRole() {
    String create = "acl role create -token=root -name=twice -policy-name=global-management";
    run(secured, create);
    assertThat(run(secured, create)).startsWith("1 ").doesNotContain("Hint");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          agent -dev -hcl=a:1 | key = value
          agent -dev -hcl=a=b | double quotes
          agent -dev -hcl=a{ | ends too early
          agent -dev -encrypt=x | consul keygen
          agent -dev -bind=h:1 | only an IP address
          keyring -install=x | consul keygen
          config list -kind=x | usual kinds
          kv heartbeat app/color | -check-ttl
          join 127.0.0.1:1 | gossip address
          operator raft transfer-leader -id=x | list-peers
          """)
  void getsTheHintFromTheSourceOfTheErrorOrFromTheCommand(String mistake, String hint) {
    assertThat(run(open, mistake)).containsSubsequence("Hint: ", hint);
  }
}
