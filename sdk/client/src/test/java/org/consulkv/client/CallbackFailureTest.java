package org.consulkv.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Callbacks throw what Kotlin or a missing class can throw, and so does the error handler.
@WithCluster
@Timeout(20)
@ProcessTier
class CallbackFailureTest {
  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final ConsulClient client;

  record Shop(int limit) {}

  CallbackFailureTest(TestCluster consul) {
    client =
        ConsulClient.builder(consul.address())
            .onError(error -> {
              errors.add(error);
              sneak(new IOException("a bug in the error handler"));
            })
            .build();
  }

  static List<Throwable> failures() {
    return List.of(new IOException(), new InterruptedException(), new NoClassDefFoundError());
  }

  @AfterEach
  void close() {
    client.close();
  }

  @ParameterizedTest
  @MethodSource("failures")
  void watchesStreamsAndBindingsContinue(Throwable failure) throws InterruptedException {
    for (Function<Consumer<Object>, Watch> start :
        List.<Function<Consumer<Object>, Watch>>of(
            listener -> client.kv().watch("shop/limit", listener),
            listener -> client.kv().stream("shop/", listener),
            listener -> client.kv().configuration("shop/", Shop.class, listener))) {
      calls.set(0);
      client.kv().put("shop/limit", "1");
      Watch watch = start.apply(value -> failInCall(2, failure));
      client.kv().put("shop/limit", "2");
      assertThat(errors.poll(10, SECONDS)).cause().isSameAs(failure);
      client.kv().put("shop/limit", "3");
      Await.until(() -> calls.get() == 3);
      assertThat(watch.isStale()).isFalse();
      watch.close();
      assertThat(watch.isStale()).isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource("failures")
  void aConverterThatFailsIsAProblemOfTheBinding(Throwable failure) throws InterruptedException {
    client.kv().put("shop/limit", "1");
    ConfigSource source =
        ConfigSource.of("shop")
            .withConverter(
                int.class,
                text -> {
                  failInCall(2, failure);
                  return Integer.parseInt(text);
                });
    var shop = client.kv().configuration(source, Shop.class);
    client.kv().put("shop/limit", "2");
    assertThat(errors.poll(10, SECONDS)).isNotNull();
    assertThat(shop.problem()).isPresent();
    client.kv().put("shop/limit", "3");
    Await.until(() -> shop.get().limit() == 3);
  }

  @ParameterizedTest
  @MethodSource("failures")
  void heartbeatsContinue(Throwable failure) throws InterruptedException {
    var options =
        Registration.Options.DEFAULT
            .withTtl(Duration.ofMillis(300))
            .withDrain(Duration.ZERO)
            .withHealth(() -> failInCall(2, failure) > 2);
    client.services().register(ServiceInstance.of("web", "10.0.0.7", 80), options);
    assertThat(errors.poll(10, SECONDS)).cause().isSameAs(failure);
    Await.until(() -> !client.services().healthy("web").isEmpty());
  }

  @ParameterizedTest
  @MethodSource("failures")
  void aCandidateRunsAgain(Throwable failure) {
    client
        .locks()
        .elect(
            "leader",
            new Locks.LeaderListener() {
              @Override
              public void elected(FencedLock leadership) {
                failInCall(1, failure);
              }

              @Override
              public void revoked() {
                failInCall(2, failure);
              }
            });
    Await.until(() -> calls.get() == 3);
    assertThat(errors).hasSize(2).allSatisfy(error -> assertThat(error).hasCause(failure));
  }

  @Test
  void aPermitWhoseMonitorFailsSaysWhyItHasEnded() throws Exception {
    FencedLock permit = client.locks().semaphore("pool", 2).acquire();
    client.kv().put("pool/.lock", "something else");
    permit.ended().get();
    assertThat(errors).first().asString().contains("is not a semaphore");
  }

  private int failInCall(int number, Throwable failure) {
    int call = calls.incrementAndGet();
    if (call == number) {
      sneak(failure);
    }
    return call;
  }

  @SuppressWarnings("unchecked") // the cast hides the exception from the compiler
  private static <T extends Throwable> void sneak(Throwable failure) throws T {
    throw (T) failure;
  }
}
