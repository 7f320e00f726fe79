package org.consulkv.registry.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.Definitions;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.state.catalog.CatalogCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefinitionReloadTest {
  private static final String WEB =
      "{\"Name\":\"web\",\"Check\":{\"HTTP\":\"http://127.0.0.1:1/\",\"Interval\":\"1h\"}}";

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // set before each test
  private SimulatedAgent agent;

  @BeforeEach
  void start() {
    agent = new SimulatedAgent(1, Duration.ZERO, Optional.of(directory)).started();
    agent.registrations.restore(services(WEB, "{\"Name\":\"db\"}"), agent.time);
  }

  private static Definitions services(String... json) {
    return new Definitions(Stream.of(json).map(SimulatedAgent::serviceOf).toList(), List.of());
  }

  @Test
  void removesWhatItNoLongerDefines() {
    agent.registrations.reload(services(WEB));
    assertThat(agent.catalogIds()).containsExactly("web", "service:web");
  }

  @Test
  void writesTheRemovalOfAServiceThatOnlyAnEarlierProcessHasWritten() {
    var restarted = new SimulatedAgent();
    restarted.registrations.restore(services(WEB), restarted.time);

    restarted.registrations.deregisterService("web");

    assertThat(restarted.state.steps())
        .anyMatch(step -> step.command() instanceof CatalogCommand.Deregister);
  }

  @Test
  void keepsUnchangedChecksRunning() {
    agent.result("service:web", CheckStatus.PASSING, "fine");
    agent.registrations.reload(services(WEB));
    agent.result("service:web", CheckStatus.WARNING, "hm");
    assertThat(agent.catalogCheck("service:web").output()).isEqualTo("hm");
  }

  @Test
  void keepsTheStatusOfACheckThatItChanges() {
    agent.result("service:web", CheckStatus.PASSING, "fine");
    agent.registrations.reload(services(WEB.replace("1h", "2h")));
    assertThat(agent.catalogCheck("service:web").status()).isEqualTo("passing");
  }

  @Test
  void showsATypeOnlyForChecksOfServices() throws JsonDecodeException {
    CheckDefinition ttl =
        CheckJson.REQUEST.read(
            "{\"ID\":\"node\",\"Name\":\"node\",\"TTL\":\"1m\"}".getBytes(UTF_8));
    CheckDefinition ofWeb = ttl.withIdentity("more", "node", "web");
    agent.registrations.reload(new Definitions(services(WEB).services(), List.of(ttl, ofWeb)));
    assertThat(agent.catalogCheck("node").type()).isEmpty();
    assertThat(agent.catalogCheck("more").type()).isEmpty();
    assertThat(agent.catalogCheck("service:web").type()).isEqualTo("http");
    agent.registrations.register(ttl, Origin.REMOTE);
    assertThat(agent.catalogCheck("node").type()).isEqualTo("ttl");
  }

  @Test
  void keepsServicesRegisteredThroughTheApi() {
    agent.service("{\"Name\":\"api\"}");
    agent.registrations.reload(services(WEB));
    assertThat(agent.catalogIds()).contains("api");
  }

  @Test
  void removesServicesRegisteredThroughTheApiWithoutADataDirectory() {
    SimulatedAgent inMemory = new SimulatedAgent().started();
    inMemory.service("{\"Name\":\"api\"}");
    inMemory.registrations.reload(services(WEB));
    assertThat(inMemory.catalogIds()).containsExactly("web", "service:web");
  }
}
