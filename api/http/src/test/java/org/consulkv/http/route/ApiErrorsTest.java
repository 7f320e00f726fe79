package org.consulkv.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.http.listener.ErrorHeaders.Effect;
import org.consulkv.http.route.ApiErrors.Progress;
import org.consulkv.net.Ascii;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ApiErrorsTest {
  @Test
  void referenceListsEveryKindWithItsStatusAndEffect() throws IOException {
    List<String> documented =
        Files.readAllLines(Path.of("../../docs/reference/errors.md")).stream()
            .filter(line -> line.matches("\\| `[a-z-]+` \\| \\d+ .*"))
            .map(line -> String.join(" ", List.of(line.split("[ |`]+", -1)).subList(1, 4)))
            .toList();
    assertThat(documented)
        .containsExactlyElementsOf(Stream.of(ErrorKind.values()).map(ApiErrorsTest::row).toList());
  }

  private static String row(ErrorKind kind) {
    var error = new ApiException(kind, "");
    Effect atomic = ApiErrors.effect(error, Progress.STARTED_ATOMIC);
    String effect =
        atomic == ApiErrors.effect(error, Progress.STARTED)
            ? Ascii.lower(atomic.name())
            : "depends";
    return kind.text() + " " + ApiErrors.status(kind) + " " + effect;
  }

  @ParameterizedTest
  @EnumSource
  void noKindHidesAnEarlierChangeOrGivesAReadAnEffect(ErrorKind kind) {
    var error = new ApiException(kind, "");
    assertThat(ApiErrors.effect(error, Progress.CHANGED)).isEqualTo(Effect.UNKNOWN);
    assertThat(ApiErrors.effect(error, Progress.READ_ONLY)).isEqualTo(Effect.NONE);
  }

  @Test
  void aRefusalOfTheTransportMayHideABugOfTheServer() {
    var cause = new RpcException(RpcException.Reason.REFUSED, "");
    assertThat(
            ApiErrors.effect(new ApiException(ErrorKind.REFUSED, "", cause), Progress.NOT_STARTED))
        .isEqualTo(Effect.UNKNOWN);
  }

  @Test
  void hidesInternalErrorsFromClients() {
    var shown = ApiErrors.asApi(new IllegalStateException("at org.consulkv.Secret"));
    assertThat(shown.kind()).isEqualTo(ErrorKind.INTERNAL);
    assertThat(shown.getMessage()).isEqualTo("internal error, see the log of the agent");
  }
}
