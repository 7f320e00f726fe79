package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Fuzzes the parsers of HCL, JSON and rules. For a long run, set `-Druns=20000`.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RuleFuzzTest {
  private static final int INPUTS_PER_RUN = 100;
  private static final List<String> CORPUS =
      List.of(
          "key_prefix \"a/\" { policy = \"list\" } # comment\noperator = \"read\"",
          "service \"w\\u00e9b\" { policy = \"write\", intentions = \"deny\" } /* c */ acl ="
              + " \"deny\"",
          "node = { \"a${b}\" = [{ policy = \"read\" }] }\nx = <<-EOT\n  text\n  EOT\n",
          "a = [1, -2.5e3, 0x1f, 017, true, null, [\"\\x41\\101\\U0001F600\"]] // comment",
          "{\"key\": [{\"a\\n\": {\"policy\": \"write\"}}], \"mesh\": \"read\", \"n\": [1e9,"
              + " null]}");
  private static final List<String> FRAGMENTS =
      List.of(
          "{",
          "}",
          "[",
          "]",
          "\"",
          "\\",
          "\\u",
          "\\UFFFFFFFF",
          "\\x",
          "\\7",
          "${",
          "<<",
          "<<-A\n",
          "/*",
          "#",
          "=",
          ",",
          ":",
          "\n",
          "\r",
          "\0",
          "\ud800",
          "€",
          "-",
          "9",
          "e",
          ".",
          " a ",
          "a{",
          "{\"a\":");

  private static String mutated(Gen gen) {
    StringBuilder text = new StringBuilder(gen.oneOf(CORPUS));
    for (int left = 1 + gen.below(4); left > 0; left--) {
      int at = gen.below(text.length() + 1);
      switch (gen.below(6)) {
        case 0 -> text.delete(at, at + gen.below(8));
        case 1 -> text.setLength(at);
        case 2 -> text.insert(at, gen.oneOf(CORPUS));
        default -> text.insert(at, gen.oneOf(FRAGMENTS).repeat(gen.onceIn(50) ? 10_000 : 1));
      }
    }
    return text.toString();
  }

  private static int depth(SyntaxNode node) {
    Stream<SyntaxNode> children =
        switch (node) {
          case SyntaxNode.Fields fields -> fields.entries().stream().map(SyntaxNode.Field::value);
          case SyntaxNode.Items items -> items.values().stream();
          default -> Stream.empty();
        };
    int deepest = 0;
    for (SyntaxNode child : children.toList()) {
      deepest = Math.max(deepest, depth(child));
    }
    return deepest + 1;
  }

  @SeededTest(runs = 50)
  void hclIsAShallowTreeOrASyntaxError(Gen gen) {
    for (int i = 0; i < INPUTS_PER_RUN; i++) {
      try {
        assertThat(depth(HclParser.parse(mutated(gen)))).isLessThanOrEqualTo(1_001);
      } catch (SyntaxException e) {
        assertThat(e.getMessage()).isNotBlank();
      }
    }
  }

  @SeededTest(runs = 50)
  void rulesAreRefusedOrMeanTheSameOnOtherAgents(Gen gen) throws IOException {
    for (int i = 0; i < INPUTS_PER_RUN; i++) {
      // Rules are stored as UTF-8, which has no unpaired surrogates.
      String text = Bytes.utf8(mutated(gen)).toUtf8();
      try {
        Authorizer parsed =
            Authorizer.of(
                gen.onceIn(4) ? RuleParser.parseLegacy(text) : RuleParser.parse(text), false);
        assertThat(Authorizer.of(parsed.rules(), parsed.allowsByDefault()))
            .as(text)
            .isEqualTo(parsed);
      } catch (ApiException e) {
        assertThat(e.getMessage()).containsAnyOf("Failed to parse ACL rules", "Invalid ");
      }
    }
  }

  @SeededTest(runs = 50)
  void namesSurviveFormattingAndParsing(Gen gen) {
    List<Rule> rules =
        gen.list(
            20,
            () ->
                new Rule(
                    Resource.KEY,
                    gen.text("a\"\\\n\r\t{}$#/*€ ", 12),
                    gen.onceIn(2),
                    gen.oneOf(Access.values())));
    assertThat(RuleParser.parse(RuleParser.format(rules))).isEqualTo(rules);
  }

  @Test
  void theCorpusIsValid() {
    assertThat(CORPUS.stream().flatMap(text -> RuleParser.parse(text).stream())).hasSize(8);
  }

  @Test
  void labelsCountAsNesting() {
    assertThatThrownBy(() -> HclParser.parse("a ".repeat(10_000) + "{}"))
        .hasMessageContaining("nested too deep");
  }
}
