package org.consulkv.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.config.source.ConfigException;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.format.json.JsonDocument;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.server.security.acl.RuleReview;
import org.consulkv.testkit.fuzz.FuzzTarget;

/// HCL and its JSON form: as syntax, as the rules of a policy, and as an agent's configuration.
public class HclFuzzTest extends FuzzTarget {
  @Override
  protected void decode(byte[] input) throws Exception {
    String text = new String(input, UTF_8);
    attempt(SyntaxException.class, () -> JsonDocument.parse(text));
    attempt(SyntaxException.class, () -> HclParser.parse(text), _ -> configuration(text));
    attempt(
        ApiException.class,
        () -> RuleParser.parse(text),
        rules -> {
          var _ = Authorizer.of(rules, false);
          var _ = RuleReview.of(text).warnings();
        });
    attempt(
        ApiException.class,
        () -> RuleParser.parseLegacy(text),
        rules ->
            assertThat(Set.copyOf(RuleParser.parse(RuleParser.translateLegacy(text))))
                .isEqualTo(Set.copyOf(rules)));
  }

  private static void configuration(String text) throws Exception {
    var input = new ConfigInput(true, List.of(), Optional.empty(), List.of(text), List.of());
    attempt(ConfigException.class, () -> ConfigLoader.check(input));
  }
}
