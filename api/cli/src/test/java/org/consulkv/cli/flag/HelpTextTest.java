package org.consulkv.cli.flag;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("CheckReturnValue") // only the help is tested
class HelpTextTest {
  @Test
  void wrapsParagraphsIntoLinesOfSimilarLength() {
    assertThat(
            WordWrap.wrap(
                "The server name to use as the SNI host when connecting via TLS. This can also be"
                    + " specified via the CONSUL_TLS_SERVER_NAME environment variable.",
                67))
        .isEqualTo(
            List.of(
                "The server name to use as the SNI host when connecting via",
                "TLS. This can also be specified via the CONSUL_TLS_SERVER_NAME",
                "environment variable."));
  }

  @Test
  void listsCommonFlagsFirstAndOmitsHiddenOnes() {
    FlagSet flags = new FlagSet();
    flags.toggle("wan", "Over the wide area.");
    flags.string("filter", "Later.").hide();
    flags.common("http-addr", FlagKind.VALUE, "The `address` of the agent.");
    assertThat(HelpText.of("Usage: consul x\n", flags))
        .isEqualTo(
            """
            Usage: consul x

            HTTP API Options

              -http-addr=<address>
                 The `address` of the agent.

            Command Options

              -wan
                 Over the wide area.\
            """);
  }

  @Test
  void formatsTheUsageAfterAnErrorLikeGo() {
    FlagSet flags = new FlagSet();
    flags.declare("separator", FlagKind.STRING, "/", "What separates.");
    flags.toggle("keys", "Keys only.");
    flags.value("addr", "The `address`.");
    assertThat(UsageText.of(flags))
        .isEqualTo(
            """
            Usage:
              -addr address
                \tThe address.
              -keys
                \tKeys only.
              -separator string
                \tWhat separates. (default "/")\
            """);
  }
}
