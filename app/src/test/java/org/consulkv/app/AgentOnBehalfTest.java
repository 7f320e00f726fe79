package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An agent whose own token allows everything does nothing for a caller that the caller's token
/// does not allow. The caller may write the service `app`.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class AgentOnBehalfTest {
  private static final String ROOT = SecuredServer.MANAGEMENT;
  private static final String WRITE_APP = "service \"app\" { policy = \"write\" } ";
  private static final String SERVICE = "/v1/agent/service/register";
  private static final String CHECK = "/v1/agent/check/register";

  @SuppressWarnings("NullAway.Init") // by the method below
  private SecuredServer secured;

  private String app = "";

  @BeforeAll
  void start() throws IOException {
    secured = new SecuredServer(true, "");
    app = secured.token(WRITE_APP).secret();
    assertThat(put(ROOT, "/v1/agent/token/agent", "{'Token':'root'}")).startsWith("200");
    assertThat(put(ROOT, SERVICE, "{'Name':'app'}")).startsWith("200");
    String db = "{'Name':'db','Check':{'CheckID':'db','TTL':'9h'}}";
    assertThat(put(ROOT, SERVICE, db)).startsWith("200");
    assertThat(put(ROOT, CHECK, "{'Name':'disk','TTL':'9h'}")).startsWith("200");
    assertThat(put(ROOT, "/v1/agent/check/warn/db?note=protected", "")).startsWith("200");
    assertThat(put(ROOT, "/v1/agent/check/warn/disk?note=protected", "")).startsWith("200");
    String remote =
        "{'Node':'n','SkipNodeUpdate':true,'Check':{'Name':'c','ServiceID':'web','Output':'protected'}}";
    assertThat(put(ROOT, "/v1/catalog/register", remote)).startsWith("200");
  }

  @AfterAll
  void close() throws IOException {
    secured.close();
  }

  /// Returns when the agent has written its changes to the catalog.
  private String put(String token, String path, String body) {
    String target = path + (path.contains("?") ? "&" : "?") + "token=" + token;
    String answer = secured.agent.answer("PUT", target, body.replace('\'', '"'));
    secured.agent.agent.synced().join();
    return answer;
  }

  private String get(String path) {
    return secured.agent.get(path + "?token=" + ROOT);
  }

  private static String check(String id) {
    return "{'ID':'%s','Name':'c','ServiceID':'app','TTL':'9h'}".formatted(id);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"serfHealth", "SERFHEALTH", "_node_maintenance", "_service_maintenance:db"})
  void refusesTheReservedIdsOfChecks(String id) {
    String withService = "{'Name':'app','Check':{'CheckID':'%s','TTL':'9h'}}".formatted(id);
    String inCatalog =
        "{'Node':'n','SkipNodeUpdate':true,'Service':{'Service':'app'},"
            + "'Check':{'CheckID':'%s','ServiceID':'app'}}".formatted(id);

    assertThat(put(app, CHECK, check(id))).startsWith("400").contains("reserved");
    assertThat(put(app, SERVICE, withService)).startsWith("400").contains("reserved");
    assertThat(put(app, "/v1/catalog/register", inCatalog)).contains("reserved");
    put(app, "/v1/agent/check/deregister/" + id, "");

    assertThat(get("/v1/health/node/node1")).contains("serfHealth");
  }

  @Test
  void doesNotRemoveTheServiceOfTheServer() {
    assertThat(put(app, SERVICE, "{'ID':'consul','Name':'app'}")).startsWith("200");
    String before = get("/v1/catalog/service/consul");

    assertThat(put(app, "/v1/agent/service/deregister/consul", "")).startsWith("200");

    assertThat(get("/v1/catalog/service/consul")).contains("node1").isEqualTo(before);
  }

  /// The service `app` was registered with a token that allows everything.
  @Test
  void neitherReplacesNorRemovesACheckThatOnlyTheCatalogHas() {
    String external = "{'Node':'node1','SkipNodeUpdate':true,'Check':{'Name':'external'}}";
    // A full sync removes such a check with the agent's token, and one is due in the first second.
    secured.agent.withoutTimers(() -> {
      assertThat(put(ROOT, "/v1/catalog/register", external)).startsWith("200");
      String before = get("/v1/health/node/node1");

      assertThat(put(app, CHECK, check("external"))).startsWith("200");
      assertThat(get("/v1/health/node/node1")).isEqualTo(before);
      assertThat(put(app, "/v1/agent/check/deregister/external", "")).startsWith("200");
      assertThat(get("/v1/health/node/node1")).isEqualTo(before);
    });
  }

  @Test
  void removesTheCallersOwnEntries() {
    String own = "{'ID':'own','Name':'app','Check':{'CheckID':'own-check','TTL':'9h'}}";
    assertThat(put(app, SERVICE, own)).startsWith("200");
    assertThat(get("/v1/health/node/node1")).contains("own-check");

    assertThat(put(app, "/v1/agent/check/deregister/own-check", "")).startsWith("200");
    assertThat(get("/v1/health/node/node1")).doesNotContain("own-check");
    assertThat(put(app, "/v1/agent/service/deregister/own", "")).startsWith("200");
    assertThat(get("/v1/catalog/service/app")).doesNotContain("\"own\"");
  }

  @Test
  void removingASidecarNeedsPermissionForIt() {
    String parent = "{'ID':'parent','Name':'app','Port':1,'Connect':{'SidecarService':{}}}";
    assertThat(put(ROOT, SERVICE, parent)).startsWith("200");
    String reaped =
        "{'Name':'r','ServiceID':'parent','TTL':'1s','DeregisterCriticalServiceAfter':'1m'}";

    assertThat(put(app, "/v1/agent/service/deregister/parent", "")).startsWith("403");
    assertThat(put(app, SERVICE, "{'ID':'parent','Name':'app'}")).startsWith("200");
    assertThat(put(app, CHECK, reaped)).startsWith("403");

    assertThat(get("/v1/agent/services")).contains("parent-sidecar-proxy");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'AliasService':'db'",
        "'AliasNode':'node1'",
        "'AliasNode':'n','AliasService':'web'"
      })
  void anAliasCheckMirrorsOnlyWhatItsTokenMayRead(String target) {
    String reader = secured.token(WRITE_APP + SecuredServer.READ_ONLY).secret();

    assertThat(aliasOutput(app, target)).contains("does not exist");
    assertThat(aliasOutput(reader, target)).contains("protected");
  }

  private String aliasOutput(String token, String target) {
    assertThat(put(token, CHECK, "{'Name':'alias','ServiceID':'app'," + target + "}"))
        .startsWith("200");
    var local = secured.agent.agent.local();
    Await.until(() -> !local.check("alias").orElseThrow().check().output().isEmpty());
    String output = local.check("alias").orElseThrow().check().output();
    assertThat(put(token, "/v1/agent/check/deregister/alias", "")).startsWith("200");
    return output;
  }
}
