package org.consulkv.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.server.engine.error.ErrorKind;
import org.junit.jupiter.api.Test;

class ApiErrorsTest {
  @Test
  void hidesInternalErrorsFromClients() {
    var shown = ApiErrors.asApi(new IllegalStateException("at org.consulkv.Secret"));
    assertThat(shown.kind()).isEqualTo(ErrorKind.INTERNAL);
    assertThat(shown.getMessage()).isEqualTo("internal error, see the log of the agent");
  }
}
