package org.consulkv.interop.rpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.security.acl.AlreadyBootstrappedException;
import org.junit.jupiter.api.Test;

class ErrorTextsTest {
  private static String of(ErrorKind kind, String message) {
    return ErrorTexts.of(new ApiException(kind, message));
  }

  @Test
  void askForARepetitionOnlyIfNothingWasChanged() {
    assertThat(of(ErrorKind.NO_LEADER, "this server is behind")).isEqualTo("No cluster leader");
    assertThat(ErrorTexts.of(new RpcException(Reason.UNREACHABLE, "stopping")))
        .isEqualTo("No cluster leader");
    assertThat(ErrorTexts.of(new RpcException(Reason.LOST, "No cluster leader")))
        .doesNotContain("No cluster leader");
    assertThat(of(ErrorKind.REFUSED, "No cluster leader")).doesNotContain("No cluster leader");
  }

  @Test
  void keepAPhraseOnlyAtTheBeginning() {
    assertThat(
            of(
                ErrorKind.FORBIDDEN,
                "Permission denied: key 'ACL support disabled', 'ACL not found'"))
        .startsWith("Permission denied")
        .doesNotContain("ACL support disabled", "ACL not found");
  }

  @Test
  void omitWhatTheAgentAddsItself() {

    assertThat(ErrorTexts.of(new AlreadyBootstrappedException(5)))
        .isEqualTo("ACL bootstrap no longer allowed (reset index: 5)");
  }

  @Test
  void areNeverEmptyBecauseThatMeansSuccess() {
    assertThat(of(ErrorKind.NOT_FOUND, "")).isNotEmpty();
    assertThat(ErrorTexts.of(new RpcException(Reason.REFUSED, ""))).isNotEmpty();
  }

  @Test
  void nameTheLimitOfRequestsByItsKind() {
    assertThat(of(ErrorKind.TOO_MANY_REQUESTS, "slow down"))
        .isEqualTo("RPC rate limit exceeded: slow down");
  }
}
