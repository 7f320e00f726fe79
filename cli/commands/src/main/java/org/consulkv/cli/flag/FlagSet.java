package org.consulkv.cli.flag;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The flags of one command: first they are declared, then [#parse] sets their values. The compiler
/// reports a flag that is declared but never read, because it would be accepted and ignored.
///
/// Threading: confined to one thread.
public final class FlagSet {
  /// A flag from the command line with one value.
  public record Given(Flag flag, String value) {
    /// Counts as a use of the flag.
    @Override
    public String value() {
      flag.setUsed(true);
      return value;
    }
  }

  /// The heading of a command's own flags.
  public static final String OWN = "Options";

  /// The heading of the flags that all clients of an agent share. The help lists them last.
  public static final String COMMON = "Common options";

  private final List<Flag> flags = new ArrayList<>(24);
  private final List<Given> given = new ArrayList<>();
  private String section = OWN;
  private String lastName = "";

  /// Sets the heading under which the help lists the flags that are declared next.
  public void section(String heading) {
    section = heading;
  }

  /// @param defaultValue empty for none
  @CheckReturnValue
  public Flag declare(String name, FlagKind kind, String defaultValue, String description) {
    return add(name, kind, kind.valueName(), description).byDefault(defaultValue);
  }

  /// Declares a boolean flag that is false by default.
  @CheckReturnValue
  public Flag toggle(String name, String description) {
    return declare(name, FlagKind.SWITCH, "", description);
  }

  /// Declares a string with an empty default.
  ///
  /// @param valueName the placeholder for the value in the help, such as `FILE`
  @CheckReturnValue
  public Flag string(String name, String valueName, String description) {
    return add(name, FlagKind.STRING, valueName, description);
  }

  /// Declares a string that may be given several times.
  @CheckReturnValue
  public Flag list(String name, String valueName, String description) {
    return add(name, FlagKind.LIST, valueName, description);
  }

  /// A string that Consul would ignore; see [Flag#asExtension].
  @CheckReturnValue
  public Flag extension(String name, String valueName, String description) {
    return string(name, valueName, description).asExtension();
  }

  @CheckReturnValue
  public Flag duration(String name, String defaultValue, String description) {
    return declare(name, FlagKind.DURATION, defaultValue, description);
  }

  @CheckReturnValue
  public Flag integer(String name, String defaultValue, String description) {
    return declare(name, FlagKind.INT, defaultValue, description);
  }

  @CheckReturnValue
  public Flag unsigned(String name, String defaultValue, String description) {
    return declare(name, FlagKind.UINT, defaultValue, description);
  }

  @CheckReturnValue
  public Flag toggleOnByDefault(String name, String description) {
    return toggle(name, description).byDefault("true");
  }

  private Flag add(String name, FlagKind kind, String valueName, String description) {
    Flag flag = new Flag(name, kind, valueName, description, section);
    flags.add(flag);
    return flag;
  }

  /// Parses flags until the first argument that is not a flag, or until `--`.
  ///
  /// @return the remaining arguments
  public List<String> parse(List<String> arguments) throws FlagError {
    int next = 0;
    while (next < arguments.size()) {
      String argument = arguments.get(next);
      if (argument.length() < 2 || argument.charAt(0) != '-') {
        break;
      }
      next++;
      if (argument.equals("--")) {
        break;
      }
      next += parseOne(argument, next < arguments.size() ? arguments.get(next) : null);
    }
    return arguments.subList(next, arguments.size());
  }

  /// Returns the number of further arguments that the flag used: 0 or 1.
  private int parseOne(String argument, @Nullable String following) throws FlagError {
    String name = argument.substring(argument.startsWith("--") ? 2 : 1);
    if (name.isEmpty() || name.charAt(0) == '-' || name.charAt(0) == '=') {
      throw new FlagError("bad flag syntax: " + argument);
    }
    int equals = name.indexOf('=');
    String value = equals < 0 ? null : name.substring(equals + 1);
    if (equals >= 0) {
      name = name.substring(0, equals);
    }
    lastName = name;
    Flag flag = find(name);
    if (flag == null) {
      throw FlagError.unknown(name);
    }
    if (value != null) {
      accept(flag, value);
      return 0;
    }
    if (flag.kind().isSwitch()) {
      accept(flag, "true");
      return 0;
    }
    if (following == null) {
      throw new FlagError("flag needs an argument: -" + name);
    }
    accept(flag, following);
    return 1;
  }

  private void accept(Flag flag, String value) throws FlagError {
    flag.accept(value);
    given.add(new Given(flag, value));
  }

  /// Refuses a second value for a flag that takes one, unless Consul has the flag.
  ///
  /// @param command supplies a name such as `consul kv put`
  public void refuseRepeated(Supplier<String> command) throws FlagError {
    for (Flag flag : flags) {
      if (flag.losesValues() && !ConsulOptions.contains(command.get(), flag)) {
        lastName = flag.name();
        throw new FlagError("-" + flag.name() + " takes one value. Give the option only once.");
      }
    }
  }

  /// Returns the declared flag with this name, or null.
  public @Nullable Flag find(String name) {
    for (Flag flag : flags) {
      if (flag.name().equals(name)) {
        return flag;
      }
    }
    return null;
  }

  /// Returns the flags that were probably meant, if [#parse] failed because of an unknown one.
  /// Otherwise returns the flag whose value was wrong or missing.
  public List<Flag> suggestions() {
    return suggestions(lastName);
  }

  /// Returns the flags that an unknown name probably means.
  public List<Flag> suggestions(String name) {
    return FlagSuggestions.of(name, flags);
  }

  /// Returns the flags from the command line, in order.
  public List<Given> given() {
    return Collections.unmodifiableList(given);
  }

  /// Returns the values from the command line, for messages. This counts as no use of their flags.
  public List<String> quotableValues() {
    List<String> values = new ArrayList<>();
    for (Given each : given) {
      values.add(each.value);
    }
    return values;
  }

  /// Whether the command line has an option of the command itself beside these. A switch that is
  /// off does not count, unless "off" is a value to store.
  public boolean hasOptionBeside(Predicate<String> names) {
    return given.stream()
        .map(Given::flag)
        .filter(flag -> !flag.section().equals(COMMON) && !names.test(flag.name()))
        .anyMatch(flag -> flag.kind() != FlagKind.SWITCH || flag.isOn());
  }

  /// Returns the names of the flags from the command line that the command has not used so far.
  public List<String> withoutEffect() {
    List<String> names = new ArrayList<>();
    for (Flag flag : flags) {
      if (flag.isWithoutEffect()) {
        names.add(flag.name());
      }
    }
    return names;
  }

  /// Returns all flags by heading, with [#COMMON] last. The flags of a section are sorted by name.
  public Map<String, List<Flag>> sections() {
    Map<String, List<Flag>> sections = new LinkedHashMap<>();
    for (Flag flag : flags) {
      sections.computeIfAbsent(flag.section(), _ -> new ArrayList<>()).add(flag);
    }
    sections.values().forEach(list -> list.sort(Comparator.comparing(Flag::name)));
    List<Flag> common = sections.remove(COMMON);
    if (common != null) {
      sections.put(COMMON, common);
    }
    return sections;
  }

  /// Returns this set if the condition holds. Otherwise, the flags that are declared in the result
  /// are unknown to the command, and so never set.
  @CheckReturnValue
  public FlagSet when(boolean isOffered) {
    return isOffered ? this : new FlagSet();
  }
}
