package org.consulkv.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceFileTest {
  private final FakeAgent agent = new FakeAgent().on("PUT /v1/agent/service/register", 200, "");
  private final CliRunner shell = CliRunner.of(agent);
  private @TempDir Path folder;

  @AfterEach
  void close() {
    agent.close();
  }

  private int register(String content) throws IOException {
    Path file = Files.writeString(folder.resolve("s.json"), content);
    return shell.run("services", "register", file.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{'service':{'name':'a','port':1}} | {'Name':'a','Port':1}",
        "{'Service':{'Name':'a','Port':1}} | {'Name':'a','Port':1}",
        "{'Services':[{'Name':'a','EnableTagOverride':true}]} |"
            + " {'Name':'a','EnableTagOverride':true}",
        "{'service':{'name':'a','Meta':{'b_c':'d'}}} | {'Name':'a','Meta':{'b_c':'d'}}",
        "{'service':{'name':'a','check':{'id':'c','ttl':'1s'}}} |"
            + " {'Name':'a','Check':{'CheckID':'c','Ttl':'1s'}}",
        "{'service':{'name':'a','checks':[{'id':'c'}]}} | {'Name':'a','Checks':[{'CheckID':'c'}]}",
        "{'datacenter':'x','service':{'name':'a'}} | {'Name':'a'}",
        "{'service':{'name':'a','connect':{'sidecar_service':{}}}} |"
            + " {'Name':'a','Connect':{'SidecarService':{}}}",
        "{'service':{'name':'a','connect':{'sidecar_service':{'check':{'id':'c'}}}}} |"
            + " {'Name':'a','Connect':{'SidecarService':{'Check':{'CheckID':'c'}}}}",
        "{'service':{'name':'a','proxy':{'config':{'own_key':1},'upstreams':{'local_bind_port':2}}}}"
            + " | {'Name':'a','Proxy':{'Config':{'own_key':1},'Upstreams':[{'LocalBindPort':2}]}}",
      })
  void acceptsTheFieldNamesOfConfigurationFilesAndOfTheApi(String file, String sent)
      throws IOException {
    assertThat(register(file.replace('\'', '"'))).isZero();
    assertThat(agent.requests())
        .containsExactly("PUT /v1/agent/service/register " + sent.replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "[]",
        "null",
        "7",
        "\"service\"",
        "{\"Name\":\"web\",\"Port\":80}",
        "{\"name\":\"web\"}",
        "{\"service\":\"web\"}",
        "{\"services\":[\"web\"]}",
        "{\"services\":[{\"name\":\"web\"},7]}",
        "{\"check\":{\"name\":\"c\"}}",
      })
  void refusesAFileWithoutServicesAndShowsTheExpectedFormat(String file) throws IOException {
    assertThat(register(file)).isEqualTo(1);
    assertThat(shell.err()).contains("expected {\"service\": {\"name\": \"web\", ...}}");
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n", "{", "{\"service\":"})
  void refusesInvalidJson(String file) throws IOException {
    assertThat(register(file)).isEqualTo(1);
    assertThat(shell.err()).startsWith("Error: failed to parse ");
    assertThat(agent.requests()).isEmpty();
  }
}
