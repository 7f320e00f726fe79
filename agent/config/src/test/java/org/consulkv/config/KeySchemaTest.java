package org.consulkv.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.config.KeySpec.State;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class KeySchemaTest {
  @TempDir Path folder;

  @TestFactory
  Iterable<DynamicTest> everyActiveKeyChangesTheConfiguration() {
    return KeySchema.CONSUL.paths().entrySet().stream()
        .filter(key -> key.getValue().state() == State.ACTIVE)
        .filter(key -> !key.getKey().equals("connect.ca_provider")) // has only one valid value
        .map(key -> DynamicTest.dynamicTest(key.getKey(), () -> assertChanges(key.getKey())))
        .toList();
  }

  private void assertChanges(String path) {
    ConfigFiles files = new ConfigFiles(folder);
    String companion = KeyExamples.companions(path);
    String entry = KeyExamples.entry(path, KeyExamples.value(path));
    assertThat(files.check("x.hcl", companion + "\n" + entry))
        .isNotEqualTo(files.check("x.hcl", companion));
  }

  @Test
  void everyActiveKeyIsRead() {
    Set<String> notRead = new TreeSet<>();
    KeySchema.CONSUL
        .paths()
        .forEach((path, spec) -> {
          if (spec.state() == State.ACTIVE && !ConfigLoader.pathsInUse().contains(path)) {
            notRead.add(path);
          }
        });
    assertThat(notRead).isEmpty();
  }

  @Test
  void replacesRenamedKeysWithKeysOfTheSameType() {
    KeySchema.CONSUL
        .paths()
        .forEach((path, spec) -> {
          if (spec.replacement() != null) {
            assertThat(KeySchema.CONSUL.at(spec.replacement()).kind())
                .as(path)
                .isEqualTo(spec.kind());
          }
        });
  }

  @Test
  void indentsDescriptionsByFourSpacesAndRepeatsNoLabel() throws IOException {
    try (InputStream in = KeySchema.class.getResourceAsStream("keys.txt")) {
      assertThat(new String(Objects.requireNonNull(in).readAllBytes(), UTF_8))
          .doesNotContainPattern("(?m)^(?! {4}\\S) |\\h$|\\r")
          .doesNotContainPattern("(?m)^ {4}(default|reload|flag|debug):.*(\\n .*)*\\n {4}\\1:");
    }
  }

  @Test
  void hasAPlaceholderForEveryFlagThatTakesAString() {
    assertThat(KeySchema.CONSUL.flags().values())
        .filteredOn(
            flag -> Set.of(Kind.STRING, Kind.STRINGS, Kind.MAP).contains(flag.spec().kind()))
        .isNotEmpty()
        .allSatisfy(flag -> assertThat(flag.placeholder()).as(flag.name()).isNotEmpty());
  }

  @Test
  void showsNoTwoKeysUnderOneNameInDebugConfig() {
    assertThat(KeySchema.CONSUL.paths().values().stream().map(KeySpec::debugName))
        .filteredOn(name -> name != null)
        .doesNotHaveDuplicates();
  }

  @Test
  void declaresOnlyReloadsThatTheReferenceExplains() {
    assertThat(KeySchema.CONSUL.paths().values())
        .filteredOn(spec -> spec.attribute("reload") != null)
        .map(spec -> spec.attribute("reload"))
        .isSubsetOf("yes", "next certificate", "DNS only", "fails", "fails if new");
  }
}
