package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Examples of the rules for names. `NameModelTest` checks access control with random spellings.
class NamesTest {
  private static final RunningApi API = RunningApi.secured();

  @AfterAll
  static void close() {
    API.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT catalog/register {'Node':'@','Address':'a'}",
        "PUT catalog/register {'Node':'n','Address':'a','Service':{'ID':'s','Service':'@'}}",
        "PUT catalog/register {'Node':'n','Address':'a','Service':{'ID':'@','Service':'s'}}",
        "PUT catalog/register {'Node':'n','Address':'a','Check':{'Name':'@'}}",
        "PUT catalog/register {'Node':'n','Address':'a','Check':{'Name':'c','Type':'session',"
            + "'Definition':{'SessionName':'@'}}}",
        "PUT catalog/register {'Node':'n','Address':'a','Service':{'Service':'s',"
            + "'Ports':[{'Name':'@','Port':1,'Default':true}]}}",
        "PUT agent/service/register {'Name':'s','Ports':[{'Name':'@','Port':1,'Default':true}]}",
        "PUT txn [{'Node':{'Verb':'set','Node':{'Node':'@','Address':'a'}}}]",
        "PUT txn [{'Service':{'Verb':'set','Node':'node1','Service':{'ID':'s','Service':'@'}}}]",
        "PUT txn [{'Check':{'Verb':'set','Check':{'Node':'node1','CheckID':'@'}}}]",
        "PUT agent/service/register {'Name':'@'}",
        "PUT agent/service/register {'Name':'s','Check':{'CheckID':'@','TTL':'1h'}}",
        "PUT agent/service/register {'Name':'s','Connect':{'SidecarService':{'Name':'@'}}}",
        "PUT agent/check/register {'Name':'@','TTL':'1h'}",
        "PUT session/create {'Node':'@'}",
        "PUT session/create {'NodeChecks':['@']}",
        "POST query {'Name':'@','Service':{'Service':'s'}}",
        "PUT config {'Kind':'service-defaults','Name':'@'}",
        "PUT config {'Kind':'service-resolver','Name':'s','Redirect':{'Service':'@'}}",
        "POST connect/intentions {'SourceName':'@','DestinationName':'s','Action':'allow'}"
      })
  void refusesANameWithAControlCharacter(String request) {
    for (String point : List.of("0000", "000A", "0085")) {
      Answer answer = send(RunningApi.MANAGEMENT, request.replace("@", "db\\u" + point + "x"));

      assertThat(answer.text()).contains("U+" + point);
      assertThat(answer.status()).isEqualTo(400);
    }
  }

  /// Apply compares this name once for each check that a new session lists.
  @Test
  void refusesACheckThatFollowsASessionWithAVeryLongName() {
    String register =
        "PUT txn [{'Check':{'Verb':'set','Check':{'Node':'node1','CheckID':'c','Type':'session',"
            + ("'Definition':{'SessionName':'" + "s".repeat(1025) + "'}}}}]");

    Answer answer = send(RunningApi.MANAGEMENT, register);

    assertThat(answer.text()).contains("Invalid SessionName: longer than 1024 characters");
  }

  @Test
  void theArgumentsOfAnExtensionAreNoNames() {
    manage(
        "PUT config {'Kind':'service-defaults','Name':'extended',"
            + "'EnvoyExtensions':[{'Name':'e','Arguments':{'Name':'two\\nlines'}}]}");
  }

  @Test
  void aSessionEndsWithItsCheckInAnySpelling() {
    String register = "PUT catalog/register {'Node':'locks','Address':'a','Check':%s}";
    manage(register.formatted("{'CheckID':'disk','Status':'passing'}"));
    manage("PUT session/create {'Node':'locks','Name':'holder','NodeChecks':['DISK']}");

    manage(register.formatted("{'CheckID':'disk','Status':'critical'}"));

    assertThat(manage("GET session/node/locks")).doesNotContain("holder");
  }

  @Test
  void anIntentionAppliesToEverySpellingOfItsServices() {
    manage("PUT connect/intentions/exact?source=*&destination=vault {'Action':'allow'}");
    manage("PUT connect/intentions/exact?source=shop&destination=VAULT {'Action':'allow'}");
    manage("PUT connect/intentions/exact?source=Shop&destination=Vault {'Action':'deny'}");

    String check = "GET connect/intentions/check?destination=vAULT&source=";
    assertThat(manage(check + "%C5%BFHOP")).contains("false");
    assertThat(manage(check + "other")).contains("true");
  }

  @Test
  void theAgentHasOneServiceAndOneCheckForAllSpellingsOfAnId() {
    manage("PUT agent/service/register {'ID':'one','Name':'former'}");
    manage("PUT agent/service/register {'ID':'ONE','Name':'later','Check':{'TTL':'1h'}}");
    manage("PUT agent/check/pass/Service:One?note=beat");

    assertThat(manage("GET agent/services")).contains("later").doesNotContain("former");
    assertThat(manage("GET agent/health/service/name/LATER")).contains("beat");

    manage("PUT agent/service/deregister/oNe");
    assertThat(manage("GET agent/checks")).doesNotContain("later");
  }

  @Test
  void aTemplateNeedsPermissionForAllNamesThatItAnswers() {
    String template =
        "POST query"
            + " {'Name':'geo','Template':{'Type':'name_prefix_match'},'Service':{'Service':'s'}}";
    String prefix = "query_prefix \"geo\" { policy = \"write\" } ";

    for (String rules :
        List.of(
            "query \"geo\" { policy = \"write\" }",
            prefix + "query \"GEO-db\" { policy = \"read\" }")) {
      assertThat(send(API.token(rules), template).status()).isEqualTo(403);
    }
    assertThat(send(API.token(prefix), template).status()).isEqualTo(200);
  }

  @Test
  void aConflictBetweenEntriesNamesOnlyServicesThatTheCallerMayRead() {
    manage("PUT config {'Kind':'service-resolver','Name':'payroll','Redirect':{'Service':'api'}}");
    String write = "PUT config {'Kind':'service-defaults','Name':'api','Protocol':'http'}";
    String rules = "service \"api\" { policy = \"write\" } ";

    assertThat(send(API.token(rules), write).text())
        .contains("may not read")
        .doesNotContain("payroll");
    assertThat(send(API.token(rules + "service \"payroll\" { policy = \"read\" }"), write).text())
        .contains("discovery chain \"payroll\"");
  }

  private static String manage(String request) {
    Answer answer = send(RunningApi.MANAGEMENT, request);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.text();
  }

  private static Answer send(String token, String request) {
    String[] words = (request + " ").split(" ", 3);
    return API.send(token, words[0], "/v1/" + words[1], words[2].strip().replace('\'', '"'));
  }
}
