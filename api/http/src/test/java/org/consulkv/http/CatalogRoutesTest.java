package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogRoutesTest {
  private final RunningApi api = new RunningApi();
  private RawClient client = connect();

  private RawClient connect() {
    try {
      return api.client();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void registerThreeInstances() throws IOException {
    register("n1", "passing", "r1");
    register("n2", "critical", "r2");
    register("n3", "passing", "r2");
  }

  private void register(String node, String status, String rack) throws IOException {
    String body =
        """
        {"Node":"%1$s","Address":"10.0.0.1","NodeMeta":{"rack":"%3$s"},
         "Service":{"ID":"web-%1$s","Service":"web","Port":80,"Tags":["v1","%1$s"]},
         "Check":{"CheckID":"c","Name":"c","Status":"%2$s","ServiceID":"web-%1$s"}}
        """
            .formatted(node, status, rack);
    assertThat(client.put("/v1/catalog/register", body).answer().status()).isEqualTo(200);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    api.close();
  }

  @Test
  void selectsInstancesByHealthTagsMetaAndFilter() throws IOException {
    assertThat(ids("/v1/health/service/web")).containsExactly("web-n1", "web-n2", "web-n3");
    assertThat(ids("/v1/health/service/web?passing")).containsExactly("web-n1", "web-n3");
    assertThat(ids("/v1/health/service/web?tag=v1&tag=n2")).containsExactly("web-n2");
    assertThat(ids("/v1/health/service/web?passing&node-meta=rack:r2")).containsExactly("web-n3");
    assertThat(ids("/v1/health/service/web?filter=Checks.Status==critical"))
        .containsExactly("web-n2");
    assertThat(
            ids("/v1/health/service/web?filter=Node.Meta.rack==r2%20and%20n3%20in%20Service.Tags"))
        .containsExactly("web-n3");
  }

  @Test
  void returnsTheNewStateAfterEachChange() throws IOException {
    assertThat(ids("/v1/health/service/web?passing")).containsExactly("web-n1", "web-n3");
    assertThat(ids("/v1/health/service/web?passing")).containsExactly("web-n1", "web-n3");
    register("n1", "critical", "r1");
    assertThat(ids("/v1/health/service/web?passing")).containsExactly("web-n3");
    client.put("/v1/catalog/deregister", "{\"Node\":\"n3\"}").answer();
    assertThat(ids("/v1/health/service/web?passing")).isEmpty();
  }

  @Test
  void blocksUntilAMissingServiceIsRegistered() throws IOException {
    Answer none = client.get("/v1/health/service/late").answer();
    try (RawClient waiting = api.client()) {
      waiting.get("/v1/health/service/late?wait=30s&index=" + none.header("X-Consul-Index"));
      String body = "{\"Node\":\"n9\",\"Address\":\"10.0.0.9\",\"Service\":{\"Service\":\"late\"}}";
      client.put("/v1/catalog/register", body).answer();
      Answer woken = waiting.answer();
      assertThat(woken.text()).contains("\"late\"");
      assertThat(woken.header("X-Consul-Query-Backend")).isEqualTo("streaming");
    }
  }

  @Test
  void reportsCacheHitsFromTheSecondRequestOn() throws IOException {
    assertThat(client.get("/v1/catalog/service/web?cached").answer().header("X-Cache"))
        .isEqualTo("MISS");
    Answer again = client.get("/v1/catalog/service/web?cached").answer();
    assertThat(again.header("X-Cache")).isEqualTo("HIT");
    assertThat(again.header("Age")).isEqualTo("0");
    assertThat(client.get("/v1/catalog/service/web").answer().header("X-Cache")).isEmpty();
  }

  @Test
  void refusesAnInvalidFilter() throws IOException {
    Answer answer = client.get("/v1/health/service/web?filter=Frob==1").answer();
    assertThat(answer.status()).isEqualTo(500);
    assertThat(answer.text())
        .isEqualTo("Failed to create boolean expression evaluator: Selector \"Frob\" is not valid");
  }

  private List<String> ids(String path) throws IOException {
    String text = client.get(path).answer().text();
    return Pattern.compile("\"ID\": \"(web-n[0-9])\"")
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"catalog/connect", "health/connect", "health/ingress"})
  void reportsCacheHitsForTheServiceMesh(String path) throws IOException {
    String target = "/v1/" + path + "/web?cached";

    assertThat(client.get(target).answer().header("X-Cache")).isEqualTo("MISS");
    assertThat(client.get(target).answer().header("X-Cache")).isEqualTo("HIT");
  }

  @ParameterizedTest
  @CsvSource({"0,0,1,1", "65536,2,1,1", "2,-1,1,1", "2,65536,1,1", "65535,0,65535,0"})
  void replacesWeightsThatAreOutOfRange(
      int passing, int warning, int storedPassing, int storedWarning) throws IOException {
    String service =
        "'Service':{'Service':'db','Weights':{'Passing':%d,'Warning':%d}}"
            .formatted(passing, warning);

    put("catalog/register", "{'Node':'n1','SkipNodeUpdate':true," + service + "}", 200);
    put("txn", "[{'Service':{'Verb':'set','Node':'n2'," + service + "}}]", 200);

    for (String node : List.of("n1", "n2")) {
      assertThat(client.get("/v1/catalog/service/db?filter=Node==" + node).answer().text())
          .containsIgnoringWhitespaces(
              "{\"Passing\":%d,\"Warning\":%d}".formatted(storedPassing, storedWarning));
    }
  }

  @Test
  void refusesChecksWithoutIdAndName() throws IOException {
    put("catalog/register", "{'Node':'n1','Address':'a','Check':{'Notes':'x'}}", 500);
    put("catalog/register", "{'Node':'n1','Address':'a','Checks':[{'Name':'x'},{}]}", 500);
    put("txn", "[{'Check':{'Verb':'set','Check':{'Node':'n1'}}}]", 409);
    put("txn", "[{'Check':{'Verb':'cas','Check':{'Node':'n1'}}}]", 409);

    assertThat(client.get("/v1/health/node/n1").answer().text()).containsOnlyOnce("CheckID");
  }

  @Test
  void acceptsATokenInTheBody() throws IOException {
    put("catalog/register", "{'Node':'n4','Address':'a','Token':'t'}", 200);
    put("coordinate/update", "{'Node':'n4','Coord':{'Vec':[0,0,0,0,0,0,0,0]},'Token':''}", 200);
    put("catalog/deregister", "{'Node':'n4','token':null}", 200);
  }

  /// @param body JSON with single quotes
  private void put(String path, String body, int expectedStatus) throws IOException {
    Answer answer = client.put("/v1/" + path, body.replace('\'', '"')).answer();
    assertThat(answer.status()).as("%s: %s", body, answer.text()).isEqualTo(expectedStatus);
  }
}
