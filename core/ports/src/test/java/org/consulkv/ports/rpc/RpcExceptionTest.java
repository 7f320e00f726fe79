package org.consulkv.ports.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.ports.rpc.RpcException.Detail;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.junit.jupiter.api.Test;

class RpcExceptionTest {
  private static final String OF_RELEASE_2_1 =
      "unknown method: the agent is starting, or runs another release, or it requires the"
          + " certificate of a server";

  @Test
  void aDetailSurvivesTheWireAndWrapping() {
    RpcException received = RpcException.received(Reason.UNREACHABLE, OF_RELEASE_2_1);
    assertThat(received).hasMessage(OF_RELEASE_2_1);
    assertThat(new RpcException(Reason.LOST, "", received).has(Detail.MISSING_METHOD)).isTrue();
    assertThat(received.has(Detail.CERTIFICATE_REQUIRED)).isFalse();
  }

  @Test
  void aRefusalThatQuotesThePhraseHasNoDetail() {
    assertThat(RpcException.received(Reason.REFUSED, OF_RELEASE_2_1).has(Detail.MISSING_METHOD))
        .isFalse();
  }
}
