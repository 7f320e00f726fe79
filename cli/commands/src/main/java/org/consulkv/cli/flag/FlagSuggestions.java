package org.consulkv.cli.flag;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.text.Choices;
import org.consulkv.net.Ascii;

/// Finds the flags that an unknown one most likely means.
final class FlagSuggestions {
  private static final int MAX_SUGGESTIONS = 3;

  /// The names that other tools use, and ours for the same purpose.
  private static final List<Map.Entry<String, String>> SYNONYMS =
      List.of(
          Map.entry("dc", "datacenter"),
          Map.entry("o|output|out|json|yaml|write-out", "format"),
          Map.entry("r|rf|recursive|prefix|all|a", "recurse"),
          Map.entry("address|addr|server|endpoints?|host|url|agent", "http-addr"),
          Map.entry("cacert|ca-cert|ca", "ca-file"),
          Map.entry("cert|cert-file", "client-cert"),
          Map.entry("f|follow|w", "watch"),
          Map.entry("l|long|v|verbose|wide|details?", "detailed"),
          Map.entry("lease|expires?|expiry|ex", "ttl"),
          Map.entry("rev|revision|version|to", "at"),
          Map.entry("service|n", "name"),
          Map.entry("name", "id|service|key|description"),
          Map.entry("ip|host|addr", "address"),
          Map.entry("p|port", "port|http-port"),
          Map.entry("join-addr|peers?", "retry-join"),
          Map.entry("c|config|conf", "config-file|config-dir"),
          Map.entry("level|debug|verbose", "log-level"),
          Map.entry("wait|max-wait", "timeout"),
          Map.entry("message|m|comment", "reason|note|description"),
          Map.entry("on", "enable"),
          Map.entry("off", "disable"));

  private FlagSuggestions() {}

  /// Tries the meaning, the spelling, and then the words of the names, until one of them fits.
  static List<Flag> of(String unknown, List<Flag> flags) {
    List<String> own =
        flags.stream().filter(it -> !it.section().equals(FlagSet.COMMON)).map(Flag::name).toList();
    String name = Ascii.lower(unknown).replace('_', '-');
    List<String> names = flags.stream().map(Flag::name).toList();
    List<String> parts = List.of(name.split("-", -1));
    Stream<Predicate<String>> tests =
        Stream.of(
            name::equals,
            it ->
                SYNONYMS.stream()
                    .anyMatch(pair -> name.matches(pair.getKey()) && it.matches(pair.getValue())),
            Choices.nearest(name, names).orElse("")::equals,
            it -> name.length() > 1 && own.contains(it) && it.startsWith(name),
            it -> own.contains(it) && it.endsWith("-" + name),
            it -> parts.contains(it));
    return tests
        .map(test ->
            flags.stream().filter(it -> test.test(it.name())).limit(MAX_SUGGESTIONS).toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }
}
