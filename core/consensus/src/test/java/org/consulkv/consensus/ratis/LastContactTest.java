package org.consulkv.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.ports.SystemClock;
import org.junit.jupiter.api.Test;

class LastContactTest {
  private final LastContact contact = new LastContact(new SystemClock());

  private void hearAfterSilence(long term) {
    while (contact.elapsed().isZero()) {
      Thread.onSpinWait();
    }
    contact.update(term);
  }

  @Test
  void aLeaderThatLastsForAMomentDoesNotHideTheOutageBeforeIt() {
    hearAfterSilence(5);
    hearAfterSilence(6);
    var outage = contact.silenceBetween(5, 6);
    hearAfterSilence(7);

    assertThat(outage).isPositive();
    assertThat(contact.silenceBetween(5, 7)).isEqualTo(outage.plus(contact.silenceBetween(6, 7)));
  }

  @Test
  void aServerThatHasStartedDuringTheOutageDoesNotKnowItsLength() {
    hearAfterSilence(6);
    hearAfterSilence(7);

    assertThat(contact.silenceBetween(5, 7)).isZero();
  }
}
