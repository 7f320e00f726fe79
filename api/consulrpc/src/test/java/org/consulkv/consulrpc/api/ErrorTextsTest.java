package org.consulkv.consulrpc.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.junit.jupiter.api.Test;

class ErrorTextsTest {
  private static String of(int status, String body) {
    return ErrorTexts.of(
        catchThrowable(() -> new ApiResponse(status, 0, "", Bytes.utf8(body)).requireOk()));
  }

  @Test
  void askForARepetitionOnlyIfNothingWasChanged() {
    assertThat(of(500, "No cluster leader")).isEqualTo("No cluster leader");
    assertThat(ErrorTexts.of(new RpcException(Reason.UNREACHABLE, "stopping")))
        .isEqualTo("No cluster leader");
    assertThat(ErrorTexts.of(new RpcException(Reason.LOST, "No cluster leader")))
        .doesNotContain("No cluster leader");
    assertThat(of(500, "No cluster leader is a bad name")).doesNotContain("No cluster leader");
  }

  @Test
  void keepAPhraseOnlyAtTheBeginning() {
    assertThat(of(403, "Permission denied: key 'ACL support disabled', 'ACL not found'"))
        .startsWith("Permission denied")
        .doesNotContain("ACL support disabled", "ACL not found");
  }

  @Test
  void omitWhatTheAgentAddsItself() {
    assertThat(of(403, "rpc error making call: ACL not found")).isEqualTo("ACL not found");
    assertThat(of(403, "Permission denied: ACL bootstrap no longer allowed (reset index: 5)"))
        .isEqualTo("ACL bootstrap no longer allowed (reset index: 5)");
  }

  @Test
  void areNeverEmptyBecauseThatMeansSuccess() {
    assertThat(of(404, "")).isNotEmpty();
    assertThat(ErrorTexts.of(new RpcException(Reason.REFUSED, ""))).isNotEmpty();
  }
}
