package org.consulkv.cli;

import static java.util.stream.Collectors.joining;
import static org.consulkv.cli.AllCommands.PAGES;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.cli.command.ClientFlags;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.excluded.ExcludedCommands;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.testkit.docs.GeneratedPage;
import org.junit.jupiter.api.Test;

/// Generates the reference of the commands from their help.
class CommandReferenceTest {
  private static final String HEADER =
      """
      <!-- Generated from the help: mvn test -pl app -am -Dtest=CommandReferenceTest \
      -Dsurefire.failIfNoSpecifiedTests=false -Dgenerate=true -->
      # Commands

      This page has the same content as `consul -help` and `consul COMMAND -help`, without the
      [excluded commands](compatibility.md#excluded-features).\
      """;

  /// Many commands have these options, so the page explains them once.
  private static final List<Flag> OUTPUT_OPTIONS = ownOptions("acl policy list");

  /// All commands that can guard a write have these options, and the paragraph below.
  private static final List<Flag> GUARD_OPTIONS =
      ownOptions("kv rollback").stream()
          .filter(flag -> flag.name().matches("bake|guard.*"))
          .toList();

  private static final String GUARD_DETAILS =
      Stream.of(PAGES.description("kv rollback").details().split("\n\n", -1))
          .filter(paragraph -> paragraph.startsWith("With -guard, the command"))
          .findFirst()
          .orElseThrow();

  private final List<String> blocks = new ArrayList<>(List.of(HEADER));

  @Test
  void theReferenceMatchesTheHelp() throws IOException {
    page("");
    table("option", HelpPages.programOptions());
    blocks.add("## Common options");
    blocks.add(
        "Commands that call an agent accept these options, with the exceptions that they list.");
    options(commonOptions());
    blocks.add("They also read these environment variables:");
    table("variable", ClientFlags.otherVariables());
    blocks.add("## Output options");
    blocks.add("A command that accepts one of these options names it.");
    options(OUTPUT_OPTIONS);
    blocks.add("## Guard options");
    blocks.add(escape(GUARD_DETAILS));
    options(GUARD_OPTIONS);
    blocks.add("## Exit status");
    table("status", HelpPages.exitStatuses());
    AllCommands.names().skip(1).filter(name -> !isExcluded(name)).forEach(this::page);
    excludedCommands();
    GeneratedPage.check(
        Path.of("../docs/reference/commands.md"), String.join("\n\n", blocks) + "\n");
  }

  /// Names the excluded commands and their options in a comment, which readers do not see.
  /// `SurveyRowTest` and `tests/releases/recording.py` check every name that the program accepts.
  private void excludedCommands() {
    List<String> lines = new ArrayList<>();
    lines.add("<!-- The excluded commands, for the tests that read this page.");
    for (String name : AllCommands.names().filter(CommandReferenceTest::isExcluded).toList()) {
      lines.add("### consul " + name);
      if (!ownOptions(name).isEmpty()) {
        lines.add("Accepts " + names(ownOptions(name).stream()) + ".");
      }
    }
    lines.add("-->");
    blocks.add(String.join("\n", lines));
  }

  private static boolean isExcluded(String name) {
    return ExcludedCommands.find(name) != null;
  }

  /// Returns the summaries of the subcommands that are not excluded, by their last word.
  private static Map<String, String> availableSubcommands(String name) {
    Map<String, String> summaries = new LinkedHashMap<>(PAGES.subcommands(name));
    summaries.keySet().removeIf(word -> isExcluded((name + " " + word).strip()));
    return summaries;
  }

  private static List<Flag> ownOptions(String name) {
    return PAGES.flags(name).sections().getOrDefault(FlagSet.OWN, List.of());
  }

  private void page(String name) {
    CommandHelp help = PAGES.description(name);
    if (!name.isEmpty()) {
      blocks.add((name.contains(" ") ? "###" : "##") + " consul " + name);
      blocks.add(escape(help.summary()) + ".");
    }
    if (!name.isEmpty() && !AllCommands.TABLE.names().contains(name)) {
      blocks.add(
          availableSubcommands(name).keySet().stream()
              .map(word -> link(name, word))
              .collect(joining(", ", "Subcommands: ", ".")));
      return;
    }
    blocks.add("```text\n" + help.usage() + "\n```");
    details(help.details());
    blocks.add("```sh\n" + String.join("\n", help.examples()) + "\n```");
    subcommands(name);
    sections(name);
  }

  private void details(String details) {
    for (String paragraph : details.split("\n\n", -1)) {
      if (!paragraph.isEmpty() && !paragraph.equals(GUARD_DETAILS)) {
        blocks.add(
            paragraph.startsWith(" ") ? "```text\n" + paragraph + "\n```" : escape(paragraph));
      }
    }
  }

  private void subcommands(String name) {
    List<String> rows = new ArrayList<>();
    availableSubcommands(name)
        .forEach((word, summary) -> rows.add(row(link(name, word), escape(summary))));
    table(rows, "command", "purpose");
  }

  private static String link(String parent, String word) {
    return "[`" + word + "`](#" + ("consul " + parent).strip().replace(' ', '-') + "-" + word + ")";
  }

  /// Prints the options of a command. Those that the page explains elsewhere are only named, in a
  /// line that `tests/releases/recording.py` also reads.
  private void sections(String name) {
    String parent = name.replaceFirst(" update$", "");
    List<Flag> ofCreate = parent.equals(name) ? List.of() : ownOptions(parent + " create");
    List<String> also = new ArrayList<>();
    List<String> common = new ArrayList<>();
    PAGES
        .flags(name)
        .sections()
        .forEach((heading, flags) -> {
          if (heading.equals(FlagSet.COMMON)) {
            String missing = names(commonOptions().stream().filter(flag -> !isIn(flags, flag)));
            common.add(
                "the [common options](#common-options)"
                    + (missing.isEmpty() ? "" : " except " + missing));
            return;
          }
          if (!heading.equals(FlagSet.OWN)) {
            blocks.add("### " + heading);
          }
          List<Flag> own =
              flags.stream()
                  .filter(flag -> !isIn(OUTPUT_OPTIONS, flag) && !isIn(GUARD_OPTIONS, flag))
                  .toList();
          options(own.stream().filter(flag -> !isIn(ofCreate, flag)).toList());
          String inherited = names(own.stream().filter(flag -> isIn(ofCreate, flag)));
          if (!inherited.isEmpty()) {
            also.add(inherited + " as in " + link(parent, "create"));
          }
          String guard = names(flags.stream().filter(flag -> isIn(GUARD_OPTIONS, flag)));
          if (!guard.isEmpty()) {
            also.add("[" + guard + "](#guard-options)");
          }
          flags.stream()
              .filter(flag -> isIn(OUTPUT_OPTIONS, flag))
              .forEach(flag -> also.add("[" + code("-" + flag.name()) + "](#output-options)"));
        });
    also.addAll(common);
    if (!also.isEmpty()) {
      blocks.add("Accepts " + String.join(", ", also) + ".");
    }
  }

  private static boolean isIn(List<Flag> flags, Flag flag) {
    return flags.stream()
        .anyMatch(
            other -> other.label().equals(flag.label()) && meaning(other).equals(meaning(flag)));
  }

  private static String names(Stream<Flag> flags) {
    return flags.map(flag -> code("-" + flag.name())).collect(joining(", "));
  }

  private static String meaning(Flag flag) {
    return escape(flag.description())
        + (flag.isRepeatable() ? " (repeatable)" : "")
        + (flag.defaultValue().isEmpty() ? "" : " (default: " + code(flag.defaultValue()) + ")");
  }

  private static List<Flag> commonOptions() {
    FlagSet flags = new FlagSet();
    ClientFlags.declare(flags, RequestScope.NAMESPACE);
    return flags.sections().getOrDefault(FlagSet.COMMON, List.of());
  }

  private void options(List<Flag> flags) {
    boolean variables = flags.stream().anyMatch(flag -> !flag.variable().isEmpty());
    List<String> rows = new ArrayList<>();
    for (Flag flag : flags) {
      String row = row(code(flag.label()), meaning(flag));
      rows.add(variables ? row + " " + code(flag.variable()) + " |" : row);
    }
    if (variables) {
      table(rows, "option", "meaning", "environment variable");
    } else {
      table(rows, "option", "meaning");
    }
  }

  private void table(String heading, Map<String, String> meanings) {
    List<String> rows = new ArrayList<>();
    meanings.forEach((name, meaning) -> rows.add(row(code(name), escape(meaning))));
    table(rows, heading, "meaning");
  }

  private void table(List<String> rows, String... headings) {
    if (!rows.isEmpty()) {
      blocks.add(
          row(headings)
              + "\n|"
              + " --- |".repeat(headings.length)
              + "\n"
              + String.join("\n", rows));
    }
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  private static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  /// Sets options, quoted commands and names with underscores as code, and escapes what Markdown
  /// would interpret.
  private static String escape(String text) {
    return text.replaceAll("[*\\[\\]|]", "\\\\$0")
        .replaceAll(
            "\"(consul\\s[^\"]+)\"|(?<![^\\s(])(-[a-z][\\w-]*(?:=\\w+)?|(?:\\w+\\.)*\\w*_\\w+(?:=\\w+)?)",
            "`$1$2`");
  }
}
