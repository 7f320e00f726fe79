package org.consulkv.registry.sync;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.consulkv.registry.local.CatalogItem;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class SyncRoundTest {
  private static final SyncStep STEP =
      new SyncStep(
          new CatalogCommand.Deregister("n1", "web", ""),
          Map.of(new CatalogItem.OfService("web"), 1L),
          "");

  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.anti_entropy");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final VirtualTime time = new VirtualTime();
  private final LocalState state =
      new LocalState(
          new Node("", "n1", "127.0.0.1", "dc1", Map.of(), Map.of(), Locality.NONE, 0, 0),
          time,
          new DeferredOutputs(time, new SeededRandomSource(1), Duration.ZERO),
          AgentTokens.DISABLED);

  private final List<String> limited = new ArrayList<>();
  private final SyncRound.Listener listener =
      new SyncRound.Listener() {
        @Override
        public void limited(SyncRound.Lane lane) {
          limited.add(lane.token());
        }

        @Override
        public boolean refused(boolean isNew) {
          return isNew;
        }
      };

  @BeforeEach
  void findAServiceToRemove() {
    var web = Service.of("n1", "web", "web", 80);
    var _ = state.compare(new CatalogView(Optional.of(state.node()), List.of(web), List.of()));
  }

  @BeforeEach
  void listen() {
    logger.setLevel(Level.DEBUG);
    logged.start();
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setLevel(null);
  }

  @Test
  void logsTheNamesOfSyncedItems() {
    sync(CompletableFuture.completedFuture(null));
    assertLogged("Synced service", "[service=\"web\"]");
  }

  @Test
  void logsSyncErrorsWithoutClassNames() {
    sync(CompletableFuture.failedFuture(new CompletionException(new IllegalStateException("no"))));
    assertLogged("sync failed", "[service=\"web\", error=\"no\"]");
  }

  @Test
  void continuesWithOtherTokensWhenOneIsLimited() {
    var refusal = new ApiException(ErrorKind.TOO_MANY_REQUESTS, "rate limit exceeded");
    List<SyncStep> steps =
        Stream.of("a", "a", "b")
            .map(token -> new SyncStep(STEP.command(), STEP.covers(), token))
            .toList();

    CompletableFuture<Void> round =
        SyncRound.perform(
            state,
            new FixedAnswerClient(CompletableFuture.failedFuture(refusal)),
            time.threads(),
            steps,
            1,
            listener);

    assertThat(limited).containsExactly("a", "b");
    assertThat(round).succeedsWithin(Duration.ZERO);
  }

  private void sync(CompletableFuture<Void> answer) {
    var _ =
        SyncRound.perform(
            state, new FixedAnswerClient(answer), time.threads(), List.of(STEP), 1, listener);
  }

  private void assertLogged(String message, String details) {
    assertThat(logged.list)
        .singleElement()
        .satisfies(line -> {
          assertThat(line.getFormattedMessage()).isEqualTo(message);
          assertThat(line.getKeyValuePairs()).hasToString(details);
        });
  }

  /// Returns the same answer for every change.
  private record FixedAnswerClient(CompletableFuture<Void> answer) implements AntiEntropy.Catalog {
    @Override
    public CompletableFuture<CatalogView> view() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> change(CatalogCommand command, String token) {
      return answer;
    }

    @Override
    public CompletableFuture<Void> recover(Check check) {
      return answer;
    }

    @Override
    public CompletableFuture<Void> fail(Check check) {
      return answer;
    }
  }
}
