package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An old and a new process with one ID.
@WithCluster
@Timeout(60)
@ProcessTier
class ReplacedRegistrationTest {
  private static final ServiceInstance WEB = ServiceInstance.of("web", "10.0.0.7", 80);
  private static final Registration.Options OPTIONS =
      Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO);

  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOldProcessLearnsItAndLeavesTheNewOneAlone(boolean agentless, TestCluster consul) {
    ConsulClient newer = consul.client();
    AtomicBoolean healthy = new AtomicBoolean();
    Registration successor;
    try (ConsulClient older = ConsulClient.builder(consul.address()).onError(errors::add).build()) {
      Registration first = register(older, agentless, OPTIONS);

      successor = register(newer, agentless, OPTIONS.withHealth(healthy::get));

      Await.until(() ->
          errors.stream().anyMatch(it -> it instanceof ConsulException e && e.status() == 409));
      assertThat(first.isReplaced()).isTrue();
      assertThat(first.isRegistered()).isFalse();
      assertThat(newer.services().healthy("web")).isEmpty();
      healthy.set(true);
      successor.update();
      Await.until(() -> newer.services().healthy("web").contains(WEB));
    }
    assertThat(newer.services().healthy("web")).containsExactly(WEB);
    assertThat(successor.isReplaced()).isFalse();
  }

  /// The health check holds the thread of the old registration, so that it cannot learn anything.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldProcessThatHasNotLearnedItDeregistersNothing(boolean agentless, TestCluster consul) {
    BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>(List.of(true));
    ConsulClient newer = consul.client();
    String instance = "/v1/catalog/service/web";
    String before;
    try (ConsulClient older = ConsulClient.builder(consul.address()).onError(errors::add).build()) {
      register(older, agentless, OPTIONS.withHealth(() -> take(answers)));
      register(newer, agentless, OPTIONS);
      before = newer.request("GET", instance, "");
    }
    assertThat(newer.request("GET", instance, "")).contains(WEB.id()).isEqualTo(before);
    assertThat(newer.services().healthy("web")).containsExactly(WEB);
  }

  private static boolean take(BlockingQueue<Boolean> answers) {
    try {
      return answers.take();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static Registration register(
      ConsulClient client, boolean agentless, Registration.Options options) {
    return agentless
        ? client.services().registerAgentless(WEB, options)
        : client.services().register(WEB, options);
  }
}
