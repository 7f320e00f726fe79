package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.api.Test;

class RunningMemberTest {
  private static final String IP = "192.0.2.1";
  private static final Bytes KEY = Bytes.utf8("key");

  @Test
  void anAgentConfirmsOnlyItsOwnKeyWhateverGossipSaysAboutIt() {
    var member = new RunningMember(IP, true, RunningMember.statementOf(KEY));
    assertThat(member.mayHaveRequested(KEY)).isTrue();
    assertThat(member.mayHaveRequested(Bytes.utf8("other"))).isFalse();
    assertThat(member.mayHaveCalledFrom(IP, true)).isFalse();
  }

  @Test
  void anAgentThatRequestsNothingOrDoesNotAnswerConfirmsNothing() {
    assertThat(new RunningMember(IP, false, RunningMember.NO_KEY).mayHaveRequested(KEY)).isFalse();
    assertThat(new RunningMember(IP, false, null).mayHaveRequested(KEY)).isFalse();
  }

  @Test
  void anAgentOfOursWithoutAStatementConfirmsNothing() {
    var member = new RunningMember(IP, false, Bytes.EMPTY);

    assertThat(member.mayHaveRequested(KEY)).isFalse();
    assertThat(member.mayHaveCalledFrom(IP, true)).isFalse();
  }

  @Test
  void anAgentOfConsulIsRecognizedByItsAddressOrItsCertificate() {
    var member = new RunningMember(IP, true, Bytes.EMPTY);
    assertThat(member.mayHaveCalledFrom(IP, false)).isTrue();
    assertThat(member.mayHaveCalledFrom("192.0.2.2", true)).isTrue();
    assertThat(member.mayHaveCalledFrom("192.0.2.2", false)).isFalse();
    assertThat(member.mayHaveRequested(KEY)).isFalse();
  }
}
