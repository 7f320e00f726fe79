package org.consulkv.config.address;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.consulkv.base.text.Choices;
import org.consulkv.net.Ascii;

/// The filters of an address template: `include` and `exclude`.
final class AddressFilter {
  private static final Set<String> FLAGS =
      Set.of(
          "broadcast",
          "down",
          "forwardable",
          "global unicast",
          "interface-local multicast",
          "link-local multicast",
          "link-local unicast",
          "loopback",
          "multicast",
          "point-to-point",
          "unspecified",
          "up");

  private AddressFilter() {}

  /// @throws AddressException if the filter is unknown or its value is invalid
  static Predicate<InterfaceAddress> of(String selector, String value) {
    return switch (Ascii.lower(selector)) {
      case "address" -> matching(value, InterfaceAddress::text);
      case "flag", "flags" -> flagged(List.of(value.split("\\|", -1)));
      case "name" -> matching(value, InterfaceAddress::name);
      case "network" ->
          anyOf(value, (network, candidate) -> IpAddresses.contains(network, candidate.address()));
      case "port" -> matching(value, _ -> "0");
      case "rfc" ->
          anyOf(value, (rfc, candidate) -> SpecialNetworks.contains(rfc, candidate.address()));
      case "size" ->
          anyOf(value, (bits, candidate) -> bits.matches("/?" + candidate.prefixLength()));
      case "type" -> matching("(?i)" + value, candidate -> candidate.isIpv4() ? "IPv4" : "IPv6");
      default ->
          throw new AddressException(
              "unknown filter \""
                  + selector
                  + "\"; expected address, flags, name, network, port, rfc, size or type");
    };
  }

  /// Returns a filter for alternatives that are separated by `|`.
  private static Predicate<InterfaceAddress> anyOf(
      String alternatives, BiPredicate<String, InterfaceAddress> matches) {
    List<String> all = List.of(alternatives.split("\\|", -1));
    return candidate -> all.stream().anyMatch(one -> matches.test(one, candidate));
  }

  /// Returns a filter by a regular expression that must match a part of the text.
  static Predicate<InterfaceAddress> matching(
      String expression, Function<InterfaceAddress, String> text) {
    try {
      Pattern pattern = Pattern.compile(expression);
      return candidate -> pattern.matcher(text.apply(candidate)).find();
    } catch (PatternSyntaxException e) {
      throw new AddressException("invalid regular expression: " + e.getDescription());
    }
  }

  private static Predicate<InterfaceAddress> flagged(List<String> flags) {
    for (String flag : flags) {
      if (!FLAGS.contains(flag)) {
        throw new AddressException(
            "unknown flag \"" + flag + "\"; " + Choices.hint(flag, new TreeSet<>(FLAGS)));
      }
    }
    return candidate -> flags(candidate).containsAll(flags);
  }

  private static Set<String> flags(InterfaceAddress candidate) {
    Set<String> flags = new HashSet<>(candidate.flags());
    if (!flags.contains("up")) {
      flags.add("down");
    }
    if (SpecialNetworks.isForwardable(candidate.address())) {
      flags.add("forwardable");
    }
    if (candidate.address().isLinkLocalAddress()) {
      flags.add("link-local unicast");
    } else if (candidate.address().isAnyLocalAddress()) {
      flags.add("unspecified");
    } else if (!candidate.address().isLoopbackAddress()) {
      flags.add("global unicast");
    }
    return flags;
  }
}
