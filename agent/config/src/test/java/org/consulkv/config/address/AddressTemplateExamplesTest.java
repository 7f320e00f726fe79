package org.consulkv.config.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddressTemplateExamplesTest {
  private static final List<InterfaceAddress> MACHINE =
      List.of(
          address("lo", "127.0.0.1", 8, "up", "loopback"),
          address("eth0", "10.1.2.3", 16, "up", "broadcast"),
          address("eth0", "fe80::1", 64, "up", "broadcast"),
          address("eth1", "192.168.7.7", 24, "up", "broadcast"),
          address("eth2", "93.184.216.34", 24, "up", "broadcast"),
          address("eth3", "172.16.0.9", 12, "broadcast"));

  @Test
  void returnsTheFirstPrivateAddress() {
    assertThat(evaluated("{{ GetPrivateIP }}")).isEqualTo("10.1.2.3");
    assertThat(evaluated("{{GetPrivateIPs}}")).isEqualTo("10.1.2.3 192.168.7.7");
  }

  @Test
  void returnsAPublicAddress() {
    assertThat(evaluated("{{ GetPublicIP }}")).isEqualTo("93.184.216.34");
  }

  @Test
  void returnsTheAddressOfAnInterface() {
    assertThat(evaluated("{{ GetInterfaceIP \"eth1\" }}")).isEqualTo("192.168.7.7");
    assertThat(evaluated("{{ GetInterfaceIP `eth1` }}")).isEqualTo("192.168.7.7");
    assertThat(evaluated("{{ GetInterfaceIP \"none\" }}")).isEmpty();
  }

  @Test
  void keepsTheTextAroundATemplate() {
    assertThat(evaluated("127.0.0.1 {{ GetPrivateIP }}")).isEqualTo("127.0.0.1 10.1.2.3");
  }

  @Test
  void trimsTheTextAroundATemplateWithDashes() {
    assertThat(evaluated("[ {{- GetPrivateIP -}}\n:1")).isEqualTo("[10.1.2.3:1");
  }

  @Test
  void hasParenthesesVariablesAndBlocks() {
    assertThat(evaluated("{{ attr `name` (GetPrivateInterfaces | offset 1) }}")).isEqualTo("eth1");
    assertThat(evaluated("{{ $a := GetPublicIP }}{{/* a port */}}{{ print $a `:1` }}"))
        .isEqualTo("93.184.216.34:1");
    assertThat(
            evaluated(
                "{{ with $all := GetPrivateInterfaces -}} {{ range $all }}{{ attr `address` . }} {{"
                    + " end }}{{ end }}"))
        .isEqualTo("10.1.2.3 192.168.7.7 ");
    assertThat(
            evaluated(
                "{{ range $i, $e := GetPrivateInterfaces }}{{ if $i }},{{ end }}{{ $e | attr `name`"
                    + " }}{{ end }}"))
        .isEqualTo("eth0,eth1");
    assertThat(
            evaluated(
                "{{ with GetInterfaceIP `none` }}{{ . }}{{ else }}{{ GetPrivateIP }}{{ end }}"))
        .isEqualTo("10.1.2.3");
    assertThat(evaluated("{{ if eq (len GetPublicInterfaces) 1 }}one{{ end }}")).isEqualTo("one");
    assertRefused("{{ range . }}", "range without end");
    assertRefused("{{ end }}", "end or else without");
    assertRefused("{{ (GetPrivateIP }}", "( without )");
    assertRefused("{{ $a }}", "undefined variable $a");
  }

  @Test
  void filtersAndJoins() {
    assertThat(
            evaluated(
                "{{ GetAllInterfaces | include \"network\" \"10.0.0.0/8\" | attr \"address\" }}"))
        .isEqualTo("10.1.2.3");
    assertThat(
            evaluated(
                "{{ GetPrivateInterfaces | exclude \"name\" \"eth0\" | join \"address\" \",\" }}"))
        .isEqualTo("192.168.7.7");
    assertThat(
            evaluated(
                "{{ GetAllInterfaces | include \"flags\" \"up|loopback\" | limit 1 | attr \"name\""
                    + " }}"))
        .isEqualTo("lo");
  }

  @Test
  void refusesInvalidTemplates() {
    assertRefused("{{ GetMoon }}", "unknown function \"GetMoon\"");
    assertRefused("{{ GetAllInterfaces }}", "the result is a list; use attr or join");
    assertRefused("{{ GetInterfaceIP }}", "GetInterfaceIP requires 1 argument");
    assertRefused("{{ }}", "expected functions separated by |");
    assertRefused("{{ GetPrivateIP | }}", "expected functions separated by |");
    assertRefused("{{ GetAllInterfaces | include \"x\" \"y\" | attr \"name\" }}", "filter \"x\"");
  }

  private static void assertRefused(String text, String message) {
    assertThatThrownBy(() -> evaluated(text))
        .isInstanceOf(AddressException.class)
        .hasMessageContaining(message);
  }

  private static String evaluated(String text) {
    return new AddressTemplate(() -> MACHINE).evaluate(text);
  }

  private static InterfaceAddress address(
      String name, String address, int prefixLength, String... flags) {
    return new InterfaceAddress(
        name,
        IpAddresses.parse(address).orElseThrow(),
        prefixLength,
        Set.of(flags),
        name.equals("eth0"));
  }
}
