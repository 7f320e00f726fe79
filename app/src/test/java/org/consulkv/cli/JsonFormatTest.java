package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.consulkv.cli.excluded.ExcludedCommands;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every command has `-format=json`, unless it is named here as one that neither lists nor reads.
class JsonFormatTest {
  private static final String ACTIONS =
      ".* (create|delete|set-config|set-agent-token|write|translate-rules)|(completion|demo|migrate|secure|services)"
          + " .*|snapshot (save|restore)|kv"
          + " (bind|cp|mv|edit|heartbeat|import|purge|put|renew|sync|unbind)|operator limit"
          + " set|operator raft (recover|remove-peer|transfer-leader)|operator upgrade"
          + " finalize|alert"
          + " (setup|test)|agent|debug|demo|event|force-leave|join|keygen|leave|lock|login|logout|reload|restart|validate|context"
          + " (add|remove|use)";

  static Stream<String> readers() {
    return AllCommands.TABLE.names().stream()
        .filter(name -> !name.matches(ACTIONS) && ExcludedCommands.find(name) == null);
  }

  @ParameterizedTest
  @MethodSource("readers")
  void hasTheSharedOption(String name) {
    var shell = new CliRunner();
    assertThat(shell.run((name + " -format=xml").split(" "))).isOne();
    assertThat(shell.err()).startsWith("Unknown format: xml");
  }
}
