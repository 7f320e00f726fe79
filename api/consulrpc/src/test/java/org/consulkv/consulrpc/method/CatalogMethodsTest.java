package org.consulkv.consulrpc.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.base.msgpack.MsgWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogMethodsTest {
  private final FakeApi api = new FakeApi("[]");

  private void ask(int health, String filter) {
    var request = new MsgWriter().map(2).text("HealthFilterType").integer(health);
    api.send("Health.ServiceNodes", request.text("Filter").text(filter).toBytes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          0 | `` | ``
          1 | `` | filter=not Checks.Status == critical
          1 | a or b | filter=not Checks.Status == critical and (a or b)
          2 | a | passing=&filter=a
          """)
  void filtersByHealthForTheAgent(int health, String filter, String query) {
    ask(health, filter);

    assertThat(api.queries).containsExactly(query);
  }

  @Test
  void refusesAnUnknownFilterByHealth() {
    assertThatThrownBy(() -> ask(3, "")).hasMessageContaining("HealthFilterType");
  }
}
