package org.consulkv.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.consulkv.limits.caller.CallerId;
import org.junit.jupiter.api.Test;

class AccountTest {
  private static final long LIMIT = 1 << 20;
  private static final int STEP = 1024;
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId MODEST = CallerId.ofAddress("10.0.0.1");

  private final Account account = new Account(LIMIT);

  private long fill(CallerId caller) {
    long bytes = 0;
    while (account.tryReserve(caller, STEP)) {
      bytes += STEP;
    }
    return bytes;
  }

  @Test
  void grantsOneCallerMostButNotAll() {
    assertThat(fill(NOISY)).isBetween(LIMIT * 8 / 10, LIMIT * 7 / 8);
    assertThat(fill(MODEST)).isGreaterThan(LIMIT / 11);
  }

  @Test
  void keepsRefusingTheHeaviestCallerWhileOthersAreServed() {
    fill(NOISY);
    fill(MODEST);
    account.release(NOISY, 16 * STEP);

    assertThat(account.heaviest()).contains(NOISY);
    assertThat(account.tryReserve(NOISY, STEP)).isFalse();
    assertThat(account.tryReserve(MODEST, STEP)).isTrue();
  }

  @Test
  void keepsAReserveForTheAgentHoweverManyCallersThereAre() {
    for (int i = 0; i < 100; i++) {
      fill(CallerId.ofToken("t" + i));
    }

    assertThat(fill(CallerId.SYSTEM)).isGreaterThanOrEqualTo(LIMIT / 16);
    assertThat(account.isExceeded()).isFalse();
  }

  @Test
  void boundsTheNumberOfCallers() {
    long granted = 0;
    for (int i = 0; i < 20_000; i++) {
      granted += account.tryReserve(CallerId.ofToken("t" + i), 1) ? 1 : 0;
    }

    assertThat(granted).isBetween(1000L, LIMIT / 128);
  }

  @Test
  void grantsAnOversizedReservationOnlyWhileEmptyAndKeepsTheReserve() {
    assertThat(account.tryReserve(NOISY, 2 * LIMIT)).isTrue();
    assertThat(account.tryReserve(MODEST, 2 * LIMIT)).isFalse();
    assertThat(fill(CallerId.SYSTEM)).isEqualTo(LIMIT / 16);
  }

  @Test
  void forgetsACallerThatHoldsNothing() {
    account.release(NOISY, fill(NOISY));

    assertThat(account.heaviest()).isEmpty();
    assertThat(account.usedBytes()).isZero();
  }

  @Test
  void detectsAReleaseForAnotherCaller() {
    fill(NOISY);

    assertThatIllegalStateException().isThrownBy(() -> account.release(MODEST, STEP));
  }
}
