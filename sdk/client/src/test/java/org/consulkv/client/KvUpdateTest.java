package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.client.FaultyLink.Fate;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@WithCluster
@Timeout(60)
@ProcessTier
class KvUpdateTest {
  private final List<String> seen = new ArrayList<>();
  private final FaultyLink link;
  private final Kv kv;
  private final Kv other;

  KvUpdateTest(TestCluster consul) throws IOException {
    link = new FaultyLink(consul.address());
    kv = link.client().kv();
    other = consul.client().kv();
  }

  @AfterEach
  void close() {
    link.close();
  }

  @Test
  void createsAMissingKeyAndKeepsTheFlagsOfAnExistingOne() {
    assertThat(increment()).isEqualTo("1");
    other.transaction(KvOperation.put("n", "5").withFlags(-7));
    assertThat(increment()).isEqualTo("6");
    assertThat(seen).containsExactly("none", "5");
    assertThat(other.get("n").orElseThrow().flags()).isEqualTo(-7);
  }

  @Test
  void callsTheFunctionAgainAfterAConflict() {
    String written =
        kv.update(
            "n",
            old -> {
              other.put("n", "5");
              return plusOne(old);
            });
    assertThat(written).isEqualTo("6");
    assertThat(seen).containsExactly("none", "5");
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUEST_LOST", "NO_LEADER"})
  void sendsTheSameWriteAgainIfItDidNotArrive(Fate fate) {
    other.put("n", "5");
    link.next(fate);
    assertThat(increment()).isEqualTo("6");
    assertThat(seen).containsExactly("5");
    assertThat(other.getText("n")).contains("6");
  }

  @Test
  void aConflictAfterAWriteWithoutEffectStartsANewRound() {
    link.next(Fate.NO_LEADER);
    String written =
        kv.update(
            "n",
            old -> {
              other.put("n", "5");
              return plusOne(old);
            });
    assertThat(written).isEqualTo("6");
  }

  /// The key looks the same in both cases, but only the first update was applied.
  @ParameterizedTest
  @EnumSource(names = {"RESPONSE_LOST", "REQUEST_LOST"})
  void doesNotGuessWhoWroteItsValue(Fate fate) {
    other.put("n", "5");
    link.next(fate, () -> other.put("n", "6"));
    assertUnknown();
    assertThat(other.getText("n")).contains("6");
  }

  @Test
  void doesNotTakeAnotherValueAsProofOfAConflict() {
    other.put("n", "5");
    link.next(Fate.RESPONSE_LOST, () -> other.put("n", "7"));
    assertUnknown();
    assertThat(other.getText("n")).contains("7");
  }

  @Test
  void doesNotCreateAKeyAgainThatWasDeletedAfterALostResponse() {
    link.next(Fate.RESPONSE_LOST, () -> other.delete("n"));
    assertUnknown();
    assertThat(other.get("n")).isEmpty();
  }

  @Test
  void aLaterErrorWithoutEffectDoesNotHideALostResponse() {
    other.put("n", "5");
    link.next(Fate.RESPONSE_LOST);
    link.next(Fate.DENIED);
    assertUnknown();
    assertThat(other.getText("n")).contains("6");
  }

  @Test
  void aDenialIsNotRepeated() {
    link.next(Fate.DENIED);
    assertWithoutEffect(Kind.DENIED, this::increment);
    assertThat(link.writes()).hasSize(1);
  }

  @Test
  void aFailedReadHasNoEffect() {
    link.cut();
    assertWithoutEffect(Kind.CONNECTION_LOST, this::increment);
    assertThat(seen).isEmpty();
  }

  @Test
  void endlessConflictsEndWithTheTimeout(TestCluster consul) {
    try (ConsulClient client =
        ConsulClient.builder(consul.address()).timeout(Duration.ofSeconds(2)).build()) {
      Runnable update =
          () ->
              client
                  .kv()
                  .update(
                      "n",
                      _ -> {
                        other.put("n", UUID.randomUUID().toString());
                        return "mine";
                      });
      assertWithoutEffect(Kind.TIMEOUT, update);
    }
    assertThat(other.getText("n").orElseThrow()).isNotEqualTo("mine");
  }

  @Test
  void writesNothingIfTheFunctionThrowsOrTheValueIsNoText() {
    other.put("n", "many");
    assertThatThrownBy(this::increment).isInstanceOf(NumberFormatException.class);
    other.put("n", new byte[] {-1});
    assertThatThrownBy(this::increment).hasMessageContaining("is not UTF-8");
    assertThat(link.writes()).isEmpty();
  }

  private String increment() {
    return kv.update("n", this::plusOne);
  }

  private String plusOne(Optional<String> old) {
    seen.add(old.orElse("none"));
    return Integer.toString(Integer.parseInt(old.orElse("0")) + 1);
  }

  private void assertUnknown() {
    assertThatExceptionOfType(ConsulException.class)
        .isThrownBy(this::increment)
        .withMessageStartingWith("the update of n may or may not have been applied")
        .returns(true, ConsulException::mayHaveApplied);
    assertThat(seen).hasSize(1);
  }

  private static void assertWithoutEffect(Kind kind, Runnable update) {
    assertThatExceptionOfType(ConsulException.class)
        .isThrownBy(update::run)
        .returns(kind, ConsulException::kind)
        .returns(false, ConsulException::mayHaveApplied);
  }
}
