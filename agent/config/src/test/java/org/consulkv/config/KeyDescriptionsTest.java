package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.source.ConfigException;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Checks that the records follow what `keys.txt` declares about defaults and reloads.
class KeyDescriptionsTest {
  private static final List<KeyDescription> KEYS = KeyDescription.all();

  /// A valid element of each list of blocks, with a place for one more key.
  private static final Map<String, String> ELEMENTS =
      Map.of(
          "audit.sink", "audit { sink \"main\" { path = \"audit.json\" %s } }",
          "check", "check { %s }",
          "service", "service { name = \"web\" %s }",
          "service.ports",
              "service { name = \"web\" ports = [{ name = \"a\" port = 1 default = true }, { name ="
                  + " \"b\" port = 2 %s }] }",
          "watches", "watches = [{ type = \"nodes\" %s }]");

  private enum Role {
    CLIENT,
    SERVER,
    DEV
  }

  @Test
  void everyKeyHasAMeaning() {
    assertThat(KEYS)
        .filteredOn(key -> key.state() != State.RENAMED && !key.meaning().endsWith("."))
        .as("keys without a sentence in keys.txt")
        .isEmpty();
  }

  @TestFactory
  Stream<DynamicTest> settingTheDefaultEqualsLeavingTheKeyOut() {
    return forKeys(
        key -> !key.defaultValue().matches("(as |unset|required).*"),
        key -> {
          for (Role role : Role.values()) {
            AgentConfig without = load(role, context(key, ""));
            if (role != Role.SERVER || !key.path().equals("server")) {
              assertThat(load(role, setting(key, defaultFor(key, without))))
                  .as("%s", role)
                  .isEqualTo(without);
            }
          }
        });
  }

  @TestFactory
  Stream<DynamicTest> inheritedDefaultsFollowTheOtherKey() {
    return forKeys(
        key -> key.defaultValue().startsWith("as "),
        key -> {
          String other = key.defaultValue().substring("as ".length());
          String value = KeyExamples.value(other);
          String inherited = "\n" + KeyExamples.entry(other, value);
          assertThat(load(Role.CLIENT, setting(key, value) + inherited))
              .isEqualTo(load(Role.CLIENT, context(key, "") + inherited));
        });
  }

  @TestFactory
  Stream<DynamicTest> unsetKeysDifferFromTheEmptyValue() {
    return forKeys(
        key -> key.defaultValue().startsWith("unset"),
        key -> {
          String value =
              key.spec().kind() == Kind.FLOAT ? "1000000" : key.emptyValue(); // a rate cannot be 0
          assertThat(load(Role.CLIENT, setting(key, value)))
              .isNotEqualTo(load(Role.CLIENT, context(key, "")));
        });
  }

  @TestFactory
  Stream<DynamicTest> requiredKeysCannotBeEmpty() {
    return forKeys(
        key -> key.defaultValue().equals("required"),
        key -> {
          AgentConfig _ = load(Role.CLIENT, context(key, ""));
          assertThatThrownBy(() -> load(Role.CLIENT, setting(key, key.emptyValue())))
              .isInstanceOf(ConfigException.class);
        });
  }

  @TestFactory
  Stream<DynamicTest> aReloadTakesExactlyTheKeysThatSaySo() {
    return forKeys(
        key -> key.list() == null,
        key -> {
          LoadedConfig running = check(Role.CLIENT, context(key, ""));
          LoadedConfig newer = check(Role.CLIENT, setting(key, KeyExamples.value(key.path())));
          LoadedConfig expected = key.reload().matches("no|fails.*") ? running : newer;
          assertThat(running.reloaded(newer).config()).isEqualTo(expected.config());
          assertThat(running.reloaded(newer).debugValues()).isEqualTo(expected.debugValues());
          assertThat(running.reloaded(newer).reloaded(running).config())
              .isEqualTo(running.config());
        });
  }

  @TestFactory
  Stream<DynamicTest> aChangedKeyIsReportedUnlessAReloadAppliesItFully() {
    return forKeys(
        key -> key.list() == null,
        key -> {
          String changed = setting(key, KeyExamples.value(key.path()));
          List<String> reported =
              key.reload().matches("no|DNS only|fails.*") ? List.of(key.path()) : List.of();
          assertThat(changedKeys(context(key, ""), changed)).isEqualTo(reported);
          assertThat(changedKeys(changed, context(key, ""))).isEqualTo(reported);
          assertThat(changedKeys(changed, "\n\n" + changed)).as("in another line").isEmpty();
        });
  }

  @TestFactory
  Stream<DynamicTest> exactlyTheKeysThatSaySoFailAReload() {
    return forKeys(
        key -> key.list() == null,
        key -> {
          SourceSettings unset = check(Role.CLIENT, context(key, "")).sources();
          SourceSettings set =
              check(Role.CLIENT, setting(key, KeyExamples.value(key.path()))).sources();
          assertThat(unset.securityChangesIn(set))
              .isEqualTo(key.reload().startsWith("fails") ? List.of(key.path()) : List.of());
          assertThat(set.securityChangesIn(unset))
              .isEqualTo(key.reload().equals("fails") ? List.of(key.path()) : List.of());
        });
  }

  private static List<String> changedKeys(String before, String after) {
    return check(Role.CLIENT, before).sources().changedIn(check(Role.CLIENT, after).sources());
  }

  private static Stream<DynamicTest> forKeys(
      Predicate<KeyDescription> selected, Consumer<KeyDescription> test) {
    return KEYS.stream()
        .filter(key -> key.state() == State.ACTIVE && key.spec().kind() != Kind.BLOCK)
        .filter(selected)
        .map(key -> DynamicTest.dynamicTest(key.path(), () -> test.accept(key)));
  }

  /// Selects the declared default for an agent's role, without its remark.
  private static String defaultFor(KeyDescription key, AgentConfig agent) {
    List<String> parts = List.of(key.defaultValue().replaceAll(" \\(.*\\)", "").split("; ", -1));
    String value = parts.getFirst();
    for (String part : parts) {
      if ((part.startsWith("on servers ") && agent.role().server())
          || (part.startsWith("with -dev ") && agent.role().dev())) {
        value = part.split(" ", 3)[2];
      }
    }
    return value;
  }

  private static String setting(KeyDescription key, String value) {
    KeyDescription list = key.list();
    String path = list == null ? key.path() : key.path().substring(list.path().length() + 1);
    return context(key, KeyExamples.entry(path, value));
  }

  /// Surrounds an entry with the other keys that it needs, and that do not hide its default.
  private static String context(KeyDescription key, String entry) {
    KeyDescription list = key.list();
    if (list == null) {
      return KeyExamples.companions(key.path()) + "\n" + entry;
    }
    if (!ELEMENTS.containsKey(list.path())) {
      return setting(list, "[{ " + entry + " }]");
    }
    String others =
        switch (list.path()) {
          case "check" ->
              (key.path().equals("check.name") ? "id = \"c\" " : "name = \"c\" ")
                  + (key.path().equals("check.ttl")
                      ? "tcp = \"db:1\" interval = \"1s\""
                      : "ttl = \"1s\"");
          case "watches" ->
              key.path().equals("watches.args") ? "handler = \"true\"" : "args = [\"true\"]";
          default -> "";
        };
    return Objects.requireNonNull(ELEMENTS.get(list.path())).replace("%s", others + " " + entry);
  }

  private static AgentConfig load(Role role, String hcl) {
    return check(role, hcl).config();
  }

  private static LoadedConfig check(Role role, String hcl) {
    String base =
        "data_dir = \"no-such-directory\"" + (role == Role.SERVER ? " server = true" : "");
    var input =
        new ConfigInput(
            role == Role.DEV, List.of(), Optional.empty(), List.of(base, hcl), List.of());
    return ConfigLoader.check(input);
  }
}
