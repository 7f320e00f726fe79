package org.consulkv.config.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTemplateTest {
  /// IPv6 before IPv4, a bridge with a larger network, and secondary addresses that sort first.
  private static final List<InterfaceAddress> MACHINE =
      List.of(
          address("lo", "::1", 128, "up", "loopback"),
          address("lo", "127.0.0.1", 8, "up", "loopback"),
          address("docker0", "172.17.0.1", 16, "up", "broadcast"),
          address("eth0", "fe80::7", 64, "up", "broadcast"),
          address("eth0", "fd00::7", 64, "up", "broadcast"),
          address("eth0", "10.1.2.30", 24, "up", "broadcast"),
          address("eth0", "10.1.2.4", 24, "up", "broadcast"),
          address("eth0", "8.8.4.4", 32, "up", "broadcast"),
          address("eth10", "192.168.9.9", 30, "broadcast"));

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '\'',
      value = {
        "GetPrivateIP; 10.1.2.30",
        "GetPrivateIPs; 10.1.2.30 10.1.2.4 172.17.0.1 fd00::7",
        "GetPublicIP; 8.8.4.4",
        "GetPublicIPs; 8.8.4.4",
        "GetInterfaceIP \"eth0\"; 10.1.2.30",
        "GetInterfaceIP \"^dock\"; 172.17.0.1",
        "GetInterfaceIP \"eth1\"; 192.168.9.9",
        "GetInterfaceIPs \"eth0\"; 10.1.2.30 10.1.2.4 8.8.4.4 fd00::7",
        "GetDefaultInterfaces | join \"address\" \",\"; 10.1.2.30,10.1.2.4,8.8.4.4,fd00::7",
        "GetPrivateInterfaces | attr \"name\"; eth0",
        "GetPublicInterfaces | attr \"address\"; 8.8.4.4",
        "attr \"name\" GetPrivateInterfaces; eth0",
        "GetAllInterfaces | offset -2 | attr \"address\"; 8.8.4.4",
        "GetAllInterfaces | sort \"type, size\" | attr \"address\"; 127.0.0.1",
        ". | attr \"address\"; ::1",
      })
  void findsTheMostLikelyAddressFirst(String pipeline, String expected) {
    assertThat(evaluated(pipeline)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "address; ^10; 10.1.2.30 10.1.2.4",
        "flag; loopback; ::1 127.0.0.1",
        "flags; up|forwardable; 172.17.0.1 fd00::7 10.1.2.30 10.1.2.4 8.8.4.4",
        "flags; down; 192.168.9.9",
        "flags; link-local unicast; fe80::7",
        "name; 0$; 172.17.0.1 fe80::7 fd00::7 10.1.2.30 10.1.2.4 8.8.4.4 192.168.9.9",
        "network; 10.1.2.0/28; 10.1.2.4",
        "port; ^0$; ::1 127.0.0.1 172.17.0.1 fe80::7 fd00::7 10.1.2.30 10.1.2.4 8.8.4.4"
            + " 192.168.9.9",
        "RFC; 1918; 172.17.0.1 10.1.2.30 10.1.2.4 192.168.9.9",
        "rfc; 4193; fd00::7",
        "size; /16|30; 172.17.0.1 192.168.9.9",
        "rfc; 4193|1122; 127.0.0.1 fd00::7",
        "network; 8.0.0.0/8|127.0.0.0/8; 127.0.0.1 8.8.4.4",
        "size; 24; 10.1.2.30 10.1.2.4",
        "type; ipv6; ::1 fe80::7 fd00::7",
        "type; ^(IPv4)$; 127.0.0.1 172.17.0.1 10.1.2.30 10.1.2.4 8.8.4.4 192.168.9.9",
      })
  void includesAndExcludesAddressesThatMatchAFilter(
      String selector, String value, String expected) {
    String arguments = " \"" + selector + "\" \"" + value + "\" | join \"address\" \" \"";
    assertThat(evaluated("GetAllInterfaces | include" + arguments)).isEqualTo(expected);
    List<String> matching = List.of(expected.split(" ", -1));
    assertThat(evaluated("GetAllInterfaces | exclude" + arguments))
        .isEqualTo(
            String.join(
                " ",
                MACHINE.stream()
                    .map(InterfaceAddress::text)
                    .filter(one -> !matching.contains(one))
                    .toList()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "address; 10.1.2.4 10.1.2.30 127.0.0.1 ::1",
        "-address; ::1 127.0.0.1 10.1.2.30 10.1.2.4",
        "+default,address; 10.1.2.4 10.1.2.30 127.0.0.1 ::1",
        "-default,size; 127.0.0.1 ::1 10.1.2.30 10.1.2.4",
        "name,-address; 10.1.2.30 10.1.2.4 ::1 127.0.0.1",
        "private; 10.1.2.30 10.1.2.4 ::1 127.0.0.1",
        "size; 127.0.0.1 10.1.2.30 10.1.2.4 ::1",
        "-size; ::1 10.1.2.30 10.1.2.4 127.0.0.1",
        "type; 127.0.0.1 10.1.2.30 10.1.2.4 ::1",
        "port; ::1 127.0.0.1 10.1.2.30 10.1.2.4",
      })
  void sortsByKeysAndKeepsTheOrderOfEquals(String keys, String expected) {
    assertThat(
            evaluated(
                "GetAllInterfaces | include \"address\" \"^(::1|127|10)\" | sort \""
                    + keys
                    + "\" | join \"address\" \" \""))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "type; IPv4; IPv6",
        "string; 127.0.0.1/8; fd00::7/64",
        "host; 127.0.0.1; fd00::7",
        "address; 127.0.0.1; fd00::7",
        "port; 0; 0",
        "netmask; 255.0.0.0; ffff:ffff:ffff:ffff::",
        "network; 127.0.0.0/8; fd00::/64",
        "mask_bits; 8; 64",
        "hex; 7f000001; fd000000000000000000000000000007",
        "first_usable; 127.0.0.1; fd00::",
        "last_usable; 127.255.255.254; fd00::ffff:ffff:ffff:ffff",
        "octets; 127 0 0 1; 253 0 0 0 0 0 0 0 0 0 0 0 0 0 0 7",
        "size; 16777216; 18446744073709551616",
        "name; lo; eth0",
        "flags; loopback|up; broadcast|up",
      })
  void hasAttributes(String attribute, String ipv4, String ipv6) {
    assertThat(attribute("127", attribute)).isEqualTo(ipv4);
    assertThat(attribute("fd00", attribute)).isEqualTo(ipv6);
  }

  @Test
  void hasAttributesOfOneKindOfAddress() {
    assertThat(attribute("127", "broadcast")).isEqualTo("127.255.255.255");
    assertThat(attribute("127", "uint32")).isEqualTo("2130706433");
    assertThat(attribute("127", "binary")).isEqualTo("01111111000000000000000000000001");
    assertThat(attribute("^::1", "uint128")).isEqualTo("1");
    assertThatThrownBy(() -> attribute("^::1", "broadcast")).isInstanceOf(AddressException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "address, +5, 10.1.2.35",
    "address, -31, 10.1.1.255",
    "network, +2, 10.1.2.2",
    "network, +257, 10.1.2.1",
    "network, -1, 10.1.2.254",
    "network, -256, 10.1.2.255",
  })
  void calculatesAddresses(String operation, String operand, String expected) {
    assertThat(
            evaluated(
                "GetPrivateInterfaces | math \""
                    + operation
                    + "\" \""
                    + operand
                    + "\" | attr \"address\""))
        .isEqualTo(expected);
  }

  @Test
  void returnsAPartOfAList() {
    assertThat(evaluated("GetAllInterfaces | unique \"name\" | join \"name\" \" \""))
        .isEqualTo("lo docker0 eth0 eth10");
    assertThat(evaluated("GetAllInterfaces | offset 1 | limit 2 | join \"address\" \" \""))
        .isEqualTo("127.0.0.1 172.17.0.1");
    assertThat(evaluated("GetAllInterfaces | offset 99 | attr \"address\"")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sort \"colour\"",
        "include \"colour\" \"x\"",
        "include \"flags\" \"upp\"",
        "include \"rfc\" \"1\"",
        "include \"name\" \"(\"",
        "math \"address\" \"5\"",
        "math \"colour\" \"+5\"",
        "limit \"-1\"",
        "unique \"colour\"",
      })
  void refusesUnknownNames(String call) {
    assertThatThrownBy(() -> evaluated("GetAllInterfaces | " + call + " | attr \"name\""))
        .isInstanceOf(AddressException.class);
  }

  @Test
  void readsDefaultRoutesFromTheKernelsTable() {
    assertThat(
            NetworkInterfaces.defaultRoutes(
                List.of(
                    "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU",
                    "eth1\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0",
                    "eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0")))
        .containsExactly("eth1");
  }

  private static String attribute(String address, String name) {
    return evaluated(
        "GetAllInterfaces | include \"address\" \"" + address + "\" | attr \"" + name + "\"");
  }

  private static String evaluated(String pipeline) {
    return new AddressTemplate(() -> MACHINE).evaluate("{{ " + pipeline + " }}");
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
