package org.consulkv.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.consulkv.base.config.AgentFlag;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.net.Ascii;
import org.consulkv.testkit.docs.GeneratedPage;
import org.junit.jupiter.api.Test;

/// Generates the reference of the configuration from `keys.txt` and the flags.
class ConfigurationReferenceTest {
  private static final Path PAGE = Path.of("../../docs/reference/configuration.md");
  private static final List<KeyDescription> KEYS = KeyDescription.all();

  private static final String INTRODUCTION =
      """
      <!-- Generated from keys.txt: mvn test -pl agent/config -am -Dtest=ConfigurationReferenceTest \
      -Dsurefire.failIfNoSpecifiedTests=false -Dgenerate=true -->
      # Configuration

      This page lists every configuration key that `consul agent` accepts. An unknown key is an error that names the file and the key.
      Check your files with `consul validate PATH`.

      ## Files and flags

      Write files in HCL or JSON; the extension `.hcl` or `.json` selects the format, unless you set `-config-format`. A dot
      in a name on this page stands for a block. These two files both set `server` and `ports.http`:

      ```hcl
      server = true
      ports { http = 8080 }
      ```

      ```json
      { "server": true, "ports": { "http": 8080 } }
      ```

      The agent merges its sources in this order:

      1. The defaults on this page. `-dev` changes those that say so, and `secure` supplies
         [security settings](../guides/security.md).
      2. Each `-config-file` and `-config-dir`, in the order of the command line. A directory contributes its `.hcl` and
         `.json` files in the order of their names, without subdirectories.
      3. Each `-hcl` fragment.
      4. The other flags. The tables show a key's flag below its name.

      A later source appends to lists, adds to maps and blocks, and replaces all other values. Key names are case-insensitive.
      Keys cannot be set through environment variables.

      ## Types

      | type | values |
      | --- | --- |
      | bool, int, float | `true`, `8500`, `0.5`, without quotes |
      | string | text in double quotes |
      | duration | a string of numbers with the units `ns`, `us`, `ms`, `s`, `m` and `h`, such as `"1h30m"` |
      | strings | a list, such as `["a", "b"]`; repeat a flag to add elements |
      | map | strings by name, such as `{ rack = "r1" }` |
      | any, list | a value, or a list of values, in the form that the key describes; a later source replaces an `any` as a whole |
      | block | a group of keys |
      | blocks, named blocks | groups of keys that can be repeated |

      Where a key accepts a template, the agent selects addresses from the machine's network interfaces:
      `"{{ GetPrivateIP }}"` or `"{{ GetInterfaceIP \\"eth0\\" }}"`.

      ## Reload

      `consul reload`, SIGHUP and `PUT /v1/agent/reload` read the same sources again, and apply the keys that have "yes" in
      the column "reload". Keys with "no" keep their values until a restart. If you have set, changed or removed such a
      key since the start, or one with "DNS only", each reload logs the warning `changed configuration keys need a restart of
      the agent` with their names.

      Keys with "fails" are security settings that need a restart. If one has changed, or a file is invalid, the reload fails
      and changes nothing. You may remove a secret with "fails if new", or set `encrypt` to a key that is in the keyring.
      """;

  private final StringBuilder page = new StringBuilder(INTRODUCTION);

  @Test
  void thePageDescribesEveryKey() throws IOException {
    page.append("\n## Top-level keys\n");
    table(KEYS.stream().filter(key -> key.parent() == null).toList());
    KEYS.stream().filter(ConfigurationReferenceTest::hasSection).forEach(this::section);
    renamed();
    withoutEffect(
        State.REFUSED,
        "Refused keys",
        """
        These keys ask for a protection that is not available, so the agent does not start with them. Values that ask for
        nothing are accepted: `false`, `0`, `""`, `"default"`, an empty list, or a block that enables nothing.\
        """);
    withoutEffect(
        State.INACTIVE,
        "Inactive keys",
        """
        These keys belong to features that are not available. The agent accepts them, and logs a warning unless the value
        asks for nothing, such as `false`, an empty list or the port -1.\
        """);
    withoutEffect(
        State.IGNORED,
        "Ignored keys",
        "There is nothing to configure for these keys. The agent accepts them, and logs a warning\n"
            + "unless the value describes what it does anyway.");
    withoutEffect(
        State.REMOVED,
        "Removed keys",
        "These keys have no effect in Consul 1.11 either. The agent accepts them and logs a"
            + " warning.");

    GeneratedPage.check(PAGE, page.toString());
  }

  private static boolean hasSection(KeyDescription key) {
    return key.state() == State.ACTIVE && key.spec().block() != null && key.owner(KEYS).equals(key);
  }

  private void section(KeyDescription block) {
    page.append(block.parent() == null ? "\n## `" : "\n### `").append(block.path()).append("`\n\n");
    page.append(block.meaning().replaceAll("(.{1,120})(?: |$)", "$1\n"));
    table(KEYS.stream().filter(key -> block.equals(key.parent())).toList());
  }

  private void table(List<KeyDescription> keys) {
    List<KeyDescription> active = keys.stream().filter(key -> key.state() == State.ACTIVE).toList();
    List<KeyDescription> rows =
        active.stream().filter(key -> key.spec().kind() != Kind.BLOCK).toList();
    if (!rows.isEmpty()) {
      header("key", "type", "default", "reload", "meaning");
      rows.forEach(
          key -> row(name(key), type(key), defaultValue(key), key.reload(), key.meaning()));
    }
    if (rows.size() < active.size()) {
      page.append(
          active.stream()
              .filter(key -> key.spec().kind() == Kind.BLOCK)
              .map(key -> "[`" + key.path() + "`](#" + key.path().replace(".", "") + ")")
              .collect(Collectors.joining(",\n", "\nBlocks: ", ".\n")));
    }
  }

  private void renamed() {
    page.append(
        """

        ## Renamed keys

        Each of these keys sets its replacement, and the agent logs a warning. `acl_datacenter` is an error unless
        `acl.enabled` is set, because it enabled ACLs in old releases of Consul.
        """);
    header("key", "type", "replacement");
    for (KeyDescription key : KEYS) {
      if (key.state() == State.RENAMED) {
        row(name(key), type(key), "`" + key.spec().replacement() + "`");
      }
    }
  }

  /// Keys with the same type and note share a row. `tests/releases/recording.py` finds them by the
  /// commas.
  private void withoutEffect(State state, String heading, String explanation) {
    page.append("\n## ").append(heading).append("\n\n").append(explanation).append('\n');
    header("key", "type", "note");
    Map<List<String>, List<String>> names = new LinkedHashMap<>();
    for (KeyDescription key : KEYS) {
      if (key.state() == state) {
        List<String> cells = List.of(type(key), key.meaning());
        names.computeIfAbsent(cells, _ -> new ArrayList<>()).add(name(key));
      }
    }
    names.forEach((cells, keys) -> row(String.join(", ", keys), cells.getFirst(), cells.getLast()));
  }

  private static String name(KeyDescription key) {
    return "`"
        + key.path()
        + "`"
        + KeySchema.CONSUL.flags().values().stream()
            .filter(flag -> key.path().equals(flag.path()))
            .map(AgentFlag::name)
            .sorted()
            .map(flag -> "<br>`-" + flag + "`")
            .collect(Collectors.joining());
  }

  /// The type of a block links to its keys.
  private static String type(KeyDescription key) {
    String type = Ascii.lower(key.spec().kind().name()).replace('_', ' ');
    return key.spec().block() == null || key.state() != State.ACTIVE
        ? type
        : "[" + type + "](#" + key.owner(KEYS).path().replace(".", "") + ")";
  }

  private static String defaultValue(KeyDescription key) {
    return key.defaultValue()
        .replaceAll("^as (.*)", "as `$1`")
        .replaceAll("(^|with -dev |on servers )(\"[^\"]*\"|-?\\d+|true|false|\\[]|\\{})", "$1`$2`")
        .replace("with -dev", "with `-dev`");
  }

  private void header(String... columns) {
    page.append('\n');
    row(columns);
    page.append("| --- ".repeat(columns.length)).append("|\n");
  }

  private void row(String... cells) {
    page.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }
}
