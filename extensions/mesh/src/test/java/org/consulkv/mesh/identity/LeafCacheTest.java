package org.consulkv.mesh.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.mesh.ca.CaClient;
import org.consulkv.mesh.ca.CaClient.Signed;
import org.consulkv.mesh.ca.CaOperations;
import org.consulkv.mesh.ca.PublicCertificate;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Isolated
class LeafCacheTest {
  private static final Duration LIFE = Duration.ofMinutes(100);

  private final VirtualTime time = new VirtualTime();
  private final List<CounterMetric> counted = new ArrayList<>();
  private final FakeCa ca;
  private final LeafCache cache;

  LeafCacheTest() throws GeneralSecurityException {
    ca = new FakeCa(Issuer.newKeys());
    cache =
        new LeafCache(ca, time, time, new SeededRandomSource(1), Runnable::run, counted::add, 10);
  }

  private final class FakeCa implements CaClient {
    final KeyPair keys;
    Duration life = LIFE;
    String root;
    Fields config = Fields.NONE;
    long index = 1;
    int requests;
    @Nullable ErrorKind failure;
    CompletableFuture<Void> rotated = new CompletableFuture<>();
    CompletableFuture<Void> delivery = CompletableFuture.completedFuture(null);

    FakeCa(KeyPair keys) {
      this.keys = keys;
      root = certificate();
    }

    String certificate() {
      try {
        return Issuer.of("ca", keys)
            .sign(CertificateRequest.ofAuthority("ca", life), keys.getPublic(), time::now);
      } catch (GeneralSecurityException e) {
        throw new AssertionError(e);
      }
    }

    void rotate() {
      root = certificate();
      index++;
      rotated.complete(null);
      rotated = new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<ServiceCa> roots(long known) {
      return known == index
          ? rotated.thenCompose(_ -> roots(0))
          : CompletableFuture.completedFuture(
                  new ServiceCa(
                      "x",
                      config,
                      List.of(new ServiceCa.Root(root, 0)),
                      new ServiceCa.Signer(root, List.of(), Bytes.EMPTY, ""),
                      1,
                      index))
              .thenApply(CaOperations.GetOrCreate::forAgents)
              .thenApply(CaCalls.CREATE::encodeResponse)
              .thenApply(CaCalls.CREATE::decodeResponse);
    }

    @Override
    public CompletableFuture<Signed> signLeaf(String token, String service, Bytes publicKey) {
      requests++;
      if (failure != null) {
        return CompletableFuture.failedFuture(new ApiException(failure, failure.name()));
      }
      var signed =
          new Signed(List.of(certificate()), service, PublicCertificate.of(root).id(), index);
      return delivery.thenApply(_ -> signed);
    }

    @Override
    public CompletableFuture<Signed> signIntermediate(String token, String type, Bytes key) {
      throw new AssertionError("agents need no intermediate");
    }
  }

  private Leaf get(String service) {
    return cache.get(service, "", 0).resultNow();
  }

  private CompletableFuture<Leaf> next(String service) {
    return cache.get(service, "", get(service).index());
  }

  @Test
  void sharesACertificateOnlyBetweenRequestsWithTheSameToken() {
    Leaf first = get("web");
    assertThat(get("web")).isSameAs(first);
    assertThat(cache.get("web", "other", 0).resultNow().privateKey())
        .isNotEqualTo(first.privateKey());
  }

  @Test
  void answersAtOnceForAnIndexFromAClockThatWasAhead() {
    Leaf leaf = get("web");
    assertThat(cache.get("web", "", leaf.index() + 1_000)).isCompletedWithValue(leaf);
  }

  @Test
  void soonRenewsACertificateThatIsNotValidYet() {
    var delivered = new CompletableFuture<Void>();
    ca.delivery = delivered;
    var first = cache.get("web", "", 0);
    time.moveWallClock(Duration.ofDays(-30));
    delivered.complete(null);
    var renewed = cache.get("web", "", first.resultNow().index());
    time.advance(Duration.ofMinutes(10));
    assertThat(renewed).isDone();
  }

  @Test
  void spreadsRenewalsBetween60And90PercentOfTheLife() {
    var renewed = IntStream.range(0, 10).mapToObj(i -> next("s" + i)).toList();
    time.advance(Duration.ofMinutes(59));
    assertThat(renewed).noneMatch(CompletableFuture::isDone);
    time.advance(Duration.ofMinutes(31));
    assertThat(renewed).map(leaf -> leaf.resultNow().index()).doesNotHaveDuplicates();
  }

  @Test
  void renewsAfterARotationAlsoWhatWasSignedJustBeforeIt() {
    CompletableFuture<Leaf> renewed = next("web");
    time.advance(Duration.ofSeconds(1));
    ca.delivery = new CompletableFuture<>();
    CompletableFuture<Leaf> late = cache.get("late", "", 0);
    ca.rotate();
    ca.delivery.complete(null);
    time.advance(Duration.ofSeconds(2));
    assertThat(late.resultNow().signed().caIndex()).isEqualTo(1);
    assertThat(get("late").signed().caIndex()).isEqualTo(2);
    assertThat(renewed.resultNow().signed().caIndex()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"50, 40", "1000, 2", "0, 0", "0.001, 1000"})
  void renewsTheOldestFirstAtHalfOfTheRateLimit(String limit, long pauseMillis) {
    ca.config = Fields.NONE.with("CSRMaxPerSecond", new Text(limit));
    for (int i = 0; i < 5; i++) {
      Leaf _ = get("s" + i);
      time.advance(Duration.ofSeconds(1));
    }
    var renewed = IntStream.of(4, 3, 2, 1, 0).mapToObj(i -> next("s" + i)).toList().reversed();
    ca.rotate();
    time.advance(Duration.ofSeconds(6));
    long first = renewed.getFirst().resultNow().index();
    assertThat(renewed)
        .map(leaf -> leaf.resultNow().index() - first)
        .containsExactly(0L, pauseMillis, 2 * pauseMillis, 3 * pauseMillis, 4 * pauseMillis);
  }

  @Test
  void logsTheStartAndTheEndOfTheRenewalsAfterARotation() {
    var logger = (Logger) LoggerFactory.getLogger("agent.connect");
    var logged = new ListAppender<ILoggingEvent>();
    logged.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(logged);
    try {
      List.of("a", "b").forEach(this::get);
      time.advance(Duration.ofSeconds(2));
      ca.delivery = new CompletableFuture<>();
      ca.rotate();
      time.advance(Duration.ofSeconds(2));
      String start = "renewing leaf certificates after a rotation";
      assertThat(logged.list).map(ILoggingEvent::getMessage).containsExactly(start);

      ca.delivery.complete(null);
      time.advance(Duration.ofSeconds(2));
      assertThat(logged.list)
          .map(ILoggingEvent::getMessage)
          .containsExactly(start, "finished renewing leaf certificates after a rotation");
    } finally {
      logger.detachAppender(logged);
      logger.setLevel(null);
    }
  }

  @Test
  void doesNotLetACertificateExpireWhileItsRenewalWaits() {
    var renewed = IntStream.range(0, 5).mapToObj(i -> next("s" + i)).toList();
    ca.delivery = new CompletableFuture<>();
    ca.rotate();
    time.advance(Duration.ofSeconds(2));
    ca.delivery = CompletableFuture.completedFuture(null);

    time.advance(LIFE.minusMinutes(1));

    assertThat(renewed).filteredOn(leaf -> !leaf.isDone()).as("without an answer").hasSize(1);
  }

  @Test
  void issuesAFirstCertificateWhileRenewalsWait() {
    var renewed = IntStream.range(0, 5).mapToObj(i -> next("s" + i)).toList();
    ca.delivery = new CompletableFuture<>();
    ca.rotate();
    time.advance(Duration.ofSeconds(2));
    assertThat(ca.requests).isEqualTo(renewed.size() + 1);
    ca.delivery = CompletableFuture.completedFuture(null);
    assertThat(cache.get("new", "", 0)).isCompleted();
  }

  @Test
  void keepsAValidCertificateWhileRenewalsFail() {
    Leaf first = get("web");
    CompletableFuture<Leaf> renewed = next("web");
    ca.failure = ErrorKind.NO_LEADER;
    ca.rotate();
    time.advance(Duration.ofMinutes(1));
    assertThat(get("web")).isSameAs(first);
    ca.failure = null;
    time.advance(Duration.ofSeconds(15));
    assertThat(renewed).isCompleted();
  }

  @Test
  void neverReturnsAnExpiredCertificate() {
    ca.life = Duration.ofMinutes(2);
    Leaf _ = get("web");
    ca.failure = ErrorKind.NO_LEADER;
    time.advance(ca.life);
    assertThat(cache.get("web", "", 0).exceptionNow()).hasMessage("NO_LEADER");
  }

  @Test
  void dropsACertificateWhoseTokenIsRefused() {
    CompletableFuture<Leaf> renewed = next("web");
    ca.failure = ErrorKind.FORBIDDEN;
    time.advance(Duration.ofMinutes(90));
    assertThat(renewed.exceptionNow()).hasMessage("FORBIDDEN");
    assertThat(cache.cached("web", "")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    ",LEAF_RENEWAL_SUCCESS",
    "INTERNAL,LEAF_RENEWAL_FAILED",
    "TOO_MANY_REQUESTS,LEAF_RENEWAL_RATE_LIMITED"
  })
  void countsTheResultsOfRenewals(@Nullable ErrorKind failure, CounterMetric result) {
    Leaf _ = get("web");
    time.advance(Duration.ofSeconds(1));
    assertThat(counted).isEmpty();
    ca.failure = failure;
    ca.rotate();
    time.advance(Duration.ofSeconds(6));
    assertThat(counted).containsOnly(result);
  }

  @Test
  void backsOffAtTheRateLimit() {
    ca.failure = ErrorKind.TOO_MANY_REQUESTS;
    var waiting = IntStream.range(0, 10).mapToObj(i -> cache.get("s" + i, "", 0)).toList();
    time.advance(Duration.ofSeconds(20));
    assertThat(ca.requests).isBetween(20, 50);
    ca.failure = null;
    time.advance(Duration.ofSeconds(10));
    assertThat(waiting).allSatisfy(leaf -> assertThat(leaf).isCompleted());
  }

  @Test
  void evictsOnlyCertificatesThatNobodyWaitsFor() {
    var waiting = IntStream.range(0, 10).mapToObj(i -> next("s" + i)).toList();
    assertThatThrownBy(() -> get("more")).hasMessageContaining("limit 10");
    waiting.get(3).cancel(false);
    Leaf _ = get("more");
    assertThat(cache.cached("s3", "")).isEmpty();
  }

  @Test
  void stopsRenewingAnUnusedCertificate() {
    ca.life = Duration.ofDays(3);
    Leaf _ = get("web");
    time.advance(Duration.ofDays(30));
    assertThat(ca.requests).isEqualTo(2);
  }
}
