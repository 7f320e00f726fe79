package org.consulkv.hcl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HclParserTest {
  @Test
  void hclMayHaveManyEntriesOnOneLine() throws SyntaxException {
    assertThat(parsed("datacenter = \"dc1\" data_dir = \"/tmp/x\" server = true"))
        .isEqualTo("{datacenter: \"dc1\", data_dir: \"/tmp/x\", server: true}");
  }

  @Test
  void hclHasBlocksThatRepeatAndCarryLabels() throws SyntaxException {
    assertThat(parsed("key \"a/\" { policy = \"read\" }\nkey \"b\" { policy = \"write\" }"))
        .isEqualTo("{key: {a/: {policy: \"read\"}}, key: {b: {policy: \"write\"}}}");
  }

  @Test
  void hclHasListsOfObjectsWithACommaTooMany() throws SyntaxException {
    assertThat(parsed("services = [{ name = \"a\", port = 1 }, { name = \"b\" tags = [\"x\", ] }]"))
        .isEqualTo("{services: [{name: \"a\", port: 1}, {name: \"b\", tags: [\"x\"]}]}");
  }

  @Test
  void hclHasThreeKindsOfComments() throws SyntaxException {
    assertThat(parsed("# one\na = 1 // two\n/* three\nlines */ b = 2")).isEqualTo("{a: 1, b: 2}");
  }

  @Test
  void hclHasHeredocsWithAndWithoutIndentation() throws SyntaxException {
    assertThat(parsed("a = <<EOF\n one\ntwo\nEOF\nb = <<-END\n    x\n      y\n    END\n"))
        .isEqualTo("{a: \" one\ntwo\n\", b: \"x\n  y\n\"}");
  }

  @Test
  void hclHasNumbersInThreeBasesAndWithExponents() throws SyntaxException {
    assertThat(parsed("a = -1 b = 0x10 c = 010 d = 1.5 e = 1e3 f = 0"))
        .isEqualTo("{a: -1, b: 16, c: 8, d: 1.5, e: 1000, f: 0}");
  }

  @Test
  void hclKeepsTemplatesAndInterpolationsAsTheyAre() throws SyntaxException {
    assertThat(parsed("a = \"{{ GetInterfaceIP \\\"eth0\\\" }}\" b = \"${env(\"X\")}\""))
        .isEqualTo("{a: \"{{ GetInterfaceIP \"eth0\" }}\", b: \"${env(\"X\")}\"}");
  }

  @Test
  void hclHasEscapes() throws SyntaxException {
    assertThat(parsed("a = \"\\t\\u00e9\\x41\\101\\U0001F600\"")).isEqualTo("{a: \"\téAA😀\"}");
  }

  @Test
  void hclMayQuoteItsKeys() throws SyntaxException {
    assertThat(parsed("node_meta { \"a-b\" = \"c\" d.e = \"f\" }"))
        .isEqualTo("{node_meta: {a-b: \"c\", d.e: \"f\"}}");
  }

  @Test
  void hclKnowsTheLineOfEveryEntry() throws SyntaxException {
    SyntaxNode.Fields tree = HclParser.parse("a = 1\n\nports {\n  http = 2\n}");
    SyntaxNode.Field ports = tree.entries().get(1);
    assertThat(ports.line()).isEqualTo(3);
    assertThat(((SyntaxNode.Fields) ports.value()).entries().getFirst().line()).isEqualTo(4);
  }

  @Test
  void hclIsRefusedWithThePlaceWhereItGoesWrong() {
    assertRefused("a = ", "At 1:5: expected a value, got: end of file");
    assertRefused(
        "a = [1, 2", "At 1:10: error parsing list, expected comma or list end, got: end of file");
    assertRefused("a {\n b = 1", "At 2:7: expected a key, got: end of file");
    assertRefused("a = \"x\nb = 1", "At 2:1: literal not terminated");
    assertRefused("a == 1", "At 1:4: expected a value, got: =");
    assertRefused("}", "At 1:1: expected a key, got: }");
    assertRefused("a = yes", "At 1:5: Unknown token: yes");
    assertRefused("a b", "At 1:5: key 'a' expected start of object ('{') or assignment ('=')");
    assertRefused("a = 1x", "At 1:5: not a number: 1x");
    assertRefused("a = 12abc", "At 1:5: not a number: 12abc");
    assertRefused("a = <<EOF\nx", "At 2:1: heredoc not terminated");
    assertRefused("/* a", "At 1:1: comment not terminated");
    assertRefused("a = 1 ; b = 2", "At 1:8: illegal character ';'");
  }

  @Test
  void hclMayBeJson() throws SyntaxException {
    for (String before : new String[] {"", "\n  ", "\ufeff", "\ufeff\r\n\t"}) {
      assertThat(
              parsed(before + "{ \"service\": { \"name\": \"a\", \"tags\": [\"x\", \"y\"] } }\n"))
          .isEqualTo("{service: {name: \"a\", tags: [\"x\", \"y\"]}}");
    }
    assertThat(parsed("{}")).isEqualTo("{}");
  }

  @Test
  void hclIsRefusedWithThePlaceOfAMissingComma() {
    assertRefused("{\n  \"a\": 1\n  \"b\": 2\n}", "At 3:3: ");
    assertRefused("{ \"a\": { \"b\": true \"c\": 1 } }", "At 1:20: ");
    assertRefused("{ \"a\": [1 2] }", "At 1:11: ");
    assertRefused("a = [\n  \"x\"\n  \"y\"\n]", "At 3:3: error parsing list, expected comma");
    assertRefused("a = [{ b = 1 } { b = 2 }]", "At 1:16: error parsing list, expected comma");
  }

  @Test
  void hclIsRefusedWhenItIsNestedWithoutEnd() {
    assertRefused("a = " + "[".repeat(10_000), "nested too deep");
    assertRefused("a {".repeat(10_000), "nested too deep");
  }

  private static void assertRefused(String text, String message) {
    assertThatThrownBy(() -> HclParser.parse(text))
        .isInstanceOf(SyntaxException.class)
        .hasMessageContaining(message);
  }

  private static String parsed(String text) throws SyntaxException {
    return SyntaxNodeText.of(HclParser.parse(text));
  }
}
