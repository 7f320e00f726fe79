package org.consulkv.config.address;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.consulkv.net.Ascii;

/// Evaluates templates in the syntax of go-sockaddr: `{{ GetPrivateIP }}`, `{{ GetInterfaceIP
/// "eth0" }}`, or `{{ GetAllInterfaces | include "network" "10.0.0.0/8" | attr "address" }}`.
///
/// Threading: confined to one thread.
///
/// @see "github.com/hashicorp/go-sockaddr/template, its documentation"
public final class AddressTemplate {
  private final NetworkInterfaces interfaces;

  public AddressTemplate(NetworkInterfaces interfaces) {
    this.interfaces = interfaces;
  }

  /// Returns the text with its templates replaced by their results.
  ///
  /// @throws AddressException if a template is invalid
  public String evaluate(String text) {
    if (text.indexOf("{{") < 0) {
      return text;
    }
    try {
      return GoTemplate.evaluate(text, this::apply);
    } catch (AddressException e) {
      throw new AddressException("unable to evaluate template \"" + text + "\": " + e.getMessage());
    }
  }

  /// A function whose last argument is a list transforms that list.
  private Object apply(String function, List<Object> arguments) {
    List<String> call = new ArrayList<>(List.of(function));
    arguments.stream().filter(String.class::isInstance).map(String.class::cast).forEach(call::add);
    if (!arguments.isEmpty() && arguments.getLast() instanceof List<?> list) {
      return function.equals("len") ? Integer.toString(list.size()) : filter(list, call);
    }
    return switch (function) {
      case "eq" -> argument(call, 1).equals(argument(call, 2)) ? "true" : "";
      case "ne" -> argument(call, 1).equals(argument(call, 2)) ? "" : "true";
      case "print" -> String.join("", call.subList(1, call.size()));
      case "include", "exclude", "limit", "offset", "sort", "unique", "math", "attr", "join" ->
          throw new AddressException(function + " requires a list as input");
      default -> call(call);
    };
  }

  private Object call(List<String> call) {
    return switch (call.getFirst()) {
      case "GetPrivateIP" -> first(privateAddresses());
      case "GetPrivateIPs" -> joined(privateAddresses(), " ");
      case "GetPublicIP" -> first(publicAddresses());
      case "GetPublicIPs" -> joined(publicAddresses(), " ");
      case "GetInterfaceIP" -> first(named(argument(call, 1)));
      case "GetInterfaceIPs" -> joined(named(argument(call, 1)), " ");
      case "GetAllInterfaces", "." -> interfaces.all();
      case "GetPrivateInterfaces" -> privateAddresses();
      case "GetPublicInterfaces" -> publicAddresses();
      case "GetDefaultInterfaces" -> defaults();
      default ->
          throw new AddressException(
              "unknown function \""
                  + call.getFirst()
                  + "\"; expected GetPrivateIP, GetPrivateIPs, GetPublicIP, GetPublicIPs,"
                  + " GetInterfaceIP, GetInterfaceIPs, GetAllInterfaces, GetPrivateInterfaces,"
                  + " GetPublicInterfaces or GetDefaultInterfaces");
    };
  }

  private List<InterfaceAddress> privateAddresses() {
    return usable().stream().filter(InterfaceAddress::isPrivate).toList();
  }

  private List<InterfaceAddress> publicAddresses() {
    return usable().stream().filter(InterfaceAddress::isPublic).toList();
  }

  /// Returns the addresses of the interface with this name. If there is none, the name is used as a
  /// regular expression. Link-local addresses are left out, because binding them needs a scope.
  private List<InterfaceAddress> named(String name) {
    List<InterfaceAddress> all = interfaces.all();
    Predicate<InterfaceAddress> wanted =
        all.stream().anyMatch(candidate -> candidate.name().equals(name))
            ? candidate -> candidate.name().equals(name)
            : AddressFilter.matching(name, InterfaceAddress::name);
    return all.stream()
        .filter(wanted.and(candidate -> !candidate.address().isLinkLocalAddress()))
        .sorted(AddressComparators.of("type,size"))
        .toList();
  }

  /// Returns the addresses at which other machines may reach this one, the most likely first.
  private List<InterfaceAddress> usable() {
    return interfaces.all().stream()
        .filter(candidate -> candidate.flags().contains("up") && !candidate.isLocal())
        .sorted(AddressComparators.of("type,default,size"))
        .toList();
  }

  /// Returns the usable addresses of interfaces with a default route, or all usable ones if there
  /// is no default route.
  private List<InterfaceAddress> defaults() {
    List<InterfaceAddress> routed =
        usable().stream().filter(InterfaceAddress::defaultRoute).toList();
    return routed.isEmpty() ? usable() : routed;
  }

  private static Object filter(List<?> list, List<String> call) {
    List<InterfaceAddress> all = list.stream().map(InterfaceAddress.class::cast).toList();
    String first = argument(call, 1);
    return switch (call.getFirst()) {
      case "include" -> all.stream().filter(AddressFilter.of(first, argument(call, 2))).toList();
      case "exclude" ->
          all.stream().filter(Predicate.not(AddressFilter.of(first, argument(call, 2)))).toList();
      case "limit" -> all.subList(0, Math.min(all.size(), count(call, "\\d{1,6}")));
      case "offset" -> {
        int offset = count(call, "[-+]?\\d{1,6}"); // a negative one counts from the end
        yield all.subList(
            Math.clamp(offset < 0 ? all.size() + offset : offset, 0, all.size()), all.size());
      }
      case "sort" -> all.stream().sorted(AddressComparators.of(first)).toList();
      case "unique" -> unique(all, first);
      case "math" -> {
        String operand = argument(call, 2);
        yield all.stream()
            .map(candidate -> new AddressAttributes(candidate).calculated(first, operand))
            .toList();
      }
      case "attr" -> all.isEmpty() ? "" : new AddressAttributes(all.getFirst()).attribute(first);
      case "join" ->
          all.stream()
              .map(candidate -> new AddressAttributes(candidate).attribute(first))
              .collect(Collectors.joining(argument(call, 2)));
      default ->
          throw new AddressException(
              "unknown function \""
                  + call.getFirst()
                  + "\"; expected include, exclude, limit, offset, sort, unique, math, attr or"
                  + " join");
    };
  }

  private static int count(List<String> call, String pattern) {
    String count = argument(call, 1);
    if (!count.matches(pattern)) {
      throw new AddressException(call.getFirst() + " requires a number");
    }
    return Integer.parseInt(count);
  }

  /// Removes addresses with the same attribute as the one before.
  private static List<InterfaceAddress> unique(List<InterfaceAddress> all, String attribute) {
    List<InterfaceAddress> unique = new ArrayList<>();
    String previous = "";
    for (InterfaceAddress candidate : all) {
      String current = new AddressAttributes(candidate).attribute(attribute);
      if (unique.isEmpty() || !current.equals(previous)) {
        unique.add(candidate);
      }
      previous = current;
    }
    return unique;
  }

  private static String first(List<InterfaceAddress> addresses) {
    return addresses.isEmpty() ? "" : addresses.getFirst().text();
  }

  private static String joined(List<InterfaceAddress> addresses, String separator) {
    return addresses.stream().map(InterfaceAddress::text).collect(Collectors.joining(separator));
  }

  private static String argument(List<String> call, int position) {
    if (position >= call.size()) {
      throw new AddressException(
          call.getFirst() + " requires " + position + (position == 1 ? " argument" : " arguments"));
    }
    return call.get(position);
  }

  /// The sort orders of addresses in a template.
  static final class AddressComparators {
    private AddressComparators() {}

    /// Returns an order by several keys, such as `type,-size`; `-` reverses a key.
    ///
    /// @throws AddressException if a key is unknown
    static Comparator<InterfaceAddress> of(String keys) {
      Comparator<InterfaceAddress> order = (_, _) -> 0;
      for (String key : keys.strip().split("\\s*,\\s*", -1)) {
        boolean signed = key.startsWith("-") || key.startsWith("+");
        Comparator<InterfaceAddress> next = ascending(signed ? key.substring(1) : key);
        order = order.thenComparing(key.startsWith("-") ? next.reversed() : next);
      }
      return order;
    }

    private static Comparator<InterfaceAddress> ascending(String key) {
      return switch (Ascii.lower(key)) {
        case "address" ->
            ascending("type")
                .thenComparing(
                    candidate -> candidate.address().getAddress(), Arrays::compareUnsigned);
        case "default" -> Comparator.comparing(candidate -> !candidate.defaultRoute());
        case "name" -> Comparator.comparing(InterfaceAddress::name);
        case "port" -> (_, _) -> 0; // addresses of interfaces have no port
        case "private" -> Comparator.comparing(candidate -> !candidate.isPrivate());
        case "size" ->
            Comparator.comparingInt(InterfaceAddress::prefixLength); // largest network first
        case "type" -> Comparator.comparing(candidate -> !candidate.isIpv4());
        default ->
            throw new AddressException(
                "unknown sort key \""
                    + key
                    + "\"; expected address, default, name, port, private, size or type");
      };
    }
  }
}
