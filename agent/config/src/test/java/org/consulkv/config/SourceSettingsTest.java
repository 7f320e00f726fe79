package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.address.InterfaceAddress;
import org.consulkv.config.address.NetworkInterfaces;
import org.consulkv.config.source.Host;
import org.junit.jupiter.api.Test;

class SourceSettingsTest {
  private static final String OLD_KEY = "encrypt = \"" + "A".repeat(43) + "=\"";
  private static final String NEW_KEY = "encrypt = \"B" + "A".repeat(42) + "=\"";

  @Test
  void ignoresTheGossipKeyThatSecureModeSupplies() {
    assertThat(load(OLD_KEY, "").changedIn(load(NEW_KEY, ""))).isEmpty();
    assertThat(load("", OLD_KEY).changedIn(load("", NEW_KEY))).containsExactly("encrypt");
  }

  @Test
  void treatsARenamedKeyAsItsReplacement() {
    SourceSettings started = load("", "ui = true");
    assertThat(started.changedIn(load("", "ui_config { enabled = true }"))).isEmpty();
    assertThat(started.changedIn(load("", "ui = false"))).containsExactly("ui_config.enabled");
  }

  @Test
  void findsChangesWithinNamedBlocks() {
    assertThat(
            load("", "audit { sink \"main\" { path = \"a.json\" } }")
                .changedIn(load("", "audit { sink \"main\" { path = \"b.json\" } }")))
        .containsExactly("audit.sink");
  }

  @Test
  void aReloadEvaluatesOnlyTheTemplatesOfReloadedKeysAgain() {
    String hcl = "bind_addr = \"{{ GetPrivateIP }}\" recursors = [\"{{ GetPrivateIP }}\"]";
    AtomicReference<String> address = new AtomicReference<>("10.0.0.1");
    LoadedConfig running = loadOn("old", address, hcl);
    address.set("10.0.0.2");

    AgentConfig reloaded = running.reloaded(loadOn("new", address, hcl)).config();

    assertThat(reloaded.node().name()).isEqualTo("old");
    assertThat(reloaded.addresses().bind()).isEqualTo("10.0.0.1");
    assertThat(reloaded.dns().recursors()).containsExactly("10.0.0.2:53");
  }

  @Test
  void refusesAReloadThatContradictsTheKeysThatStay() {
    LoadedConfig running = ConfigLoader.check(input("datacenter = \"east\""));
    LoadedConfig newer = ConfigLoader.check(input("alt_domain = \"east.example\""));
    assertThatThrownBy(() -> running.reloaded(newer)).hasMessageStartingWith("alt_domain cannot");
  }

  private static LoadedConfig loadOn(String name, AtomicReference<String> address, String hcl) {
    NetworkInterfaces interfaces =
        () ->
            List.of(
                new InterfaceAddress(
                    "eth0", InetAddress.ofLiteral(address.get()), 8, Set.of("up"), true));
    return ConfigLoader.read(input(hcl)).build("", new Host(name, true, interfaces));
  }

  private static ConfigInput input(String hcl) {
    return new ConfigInput(true, List.of(), Optional.empty(), List.of(hcl), List.of());
  }

  private static SourceSettings load(String defaults, String hcl) {
    return ConfigLoader.read(input(hcl)).loadOver(defaults).sources();
  }
}
