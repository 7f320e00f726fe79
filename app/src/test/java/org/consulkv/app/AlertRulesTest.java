package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The alert rules of the distribution, their cases for `promtool`, and their guide.
class AlertRulesTest {
  static final Path RULES = Path.of("src/dist/share/prometheus-alerts.yml");
  static final Path GUIDE = Path.of("../docs/guides/monitoring.md");
  private static final Path CASES = Path.of("src/test/prometheus/alerts-test.yml");

  private final List<String> alerts = find("- alert: (\\w+)", Files.readString(RULES));

  AlertRulesTest() throws IOException {}

  @Test
  void theGuideHasAParagraphForEachAlertAndForNoOther() throws IOException {
    assertThat(find("### (Consul\\w+)\n\n\\w", Files.readString(GUIDE)))
        .isNotEmpty()
        .isEqualTo(alerts);
  }

  @Test
  void eachAlertNamesItsParagraph() throws IOException {
    assertThat(find("guide: docs/guides/monitoring.md#(\\w+)", Files.readString(RULES)))
        .isEqualTo(alerts.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList());
  }

  @Test
  void eachAlertHasACaseThatFiresAndOneThatDoesNot() throws IOException {
    String cases = Files.readString(CASES);

    assertThat(find("alertname: (\\w+)\\s+eval_time: \\w+\\s+exp_alerts:\\s+- ", cases))
        .hasSameElementsAs(alerts);
    assertThat(find("alertname: (\\w+), eval_time: \\w+, exp_alerts: \\[]", cases))
        .hasSameElementsAs(alerts);
  }

  @Test
  @ProgramTier
  @Timeout(120)
  void theCasesPass() throws IOException, InterruptedException {
    Process promtool =
        new ProcessBuilder(Programs.executable("promtool"), "test", "rules", CASES.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);

    assertThat(promtool.waitFor()).as("%s", output).isZero();
  }

  /// Returns the first group of each match.
  static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }
}
