package org.consulkv.cli;

import static java.util.stream.Collectors.joining;
import static org.consulkv.cli.AllCommands.PAGES;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.command.ClientFlags;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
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

      This page has the same content as `consul -help` and `consul COMMAND -help`.\
      """;

  private final List<String> blocks = new ArrayList<>(List.of(HEADER));

  @Test
  void theReferenceMatchesTheHelp() throws IOException {
    page("");
    table("option", HelpPages.programOptions());
    blocks.add("## Common options");
    blocks.add(
        "Commands that call an agent accept these options. Each command names those that it"
            + " lacks.");
    options(commonOptions());
    blocks.add("They also read these environment variables:");
    table("variable", ClientFlags.otherVariables());
    blocks.add("## Exit status");
    table("status", HelpPages.exitStatuses());
    AllCommands.names().skip(1).forEach(this::page);
    GeneratedPage.check(
        Path.of("../docs/reference/commands.md"), String.join("\n\n", blocks) + "\n");
  }

  private void page(String name) {
    CommandHelp help = PAGES.description(name);
    if (!name.isEmpty()) {
      blocks.add((name.contains(" ") ? "###" : "##") + " consul " + name);
      blocks.add(escape(help.summary()) + ".");
    }
    blocks.add("```text\n" + help.usage() + "\n```");
    boolean group = !name.isEmpty() && !AllCommands.TABLE.names().contains(name);
    if (!group) {
      details(help.details());
      blocks.add("```sh\n" + String.join("\n", help.examples()) + "\n```");
    }
    subcommands(name);
    PAGES.flags(name).sections().forEach(this::section);
  }

  private void details(String details) {
    for (String paragraph : details.split("\n\n", -1)) {
      if (!paragraph.isEmpty()) {
        blocks.add(
            paragraph.startsWith(" ") ? "```text\n" + paragraph + "\n```" : escape(paragraph));
      }
    }
  }

  private void subcommands(String name) {
    List<String> rows = new ArrayList<>();
    PAGES
        .subcommands(name)
        .forEach((word, summary) -> {
          String anchor = ("consul " + name).strip().replace(' ', '-') + "-" + word;
          rows.add(row("[`" + word + "`](#" + anchor + ")", escape(summary)));
        });
    table(rows, "command", "purpose");
  }

  private void section(String heading, List<Flag> flags) {
    if (heading.equals(FlagSet.COMMON)) {
      String missing =
          commonOptions().stream()
              .map(Flag::name)
              .filter(name -> flags.stream().noneMatch(flag -> flag.name().equals(name)))
              .map(name -> code("-" + name))
              .collect(joining(", "));
      blocks.add(
          "Accepts the [common options](#common-options)"
              + (missing.isEmpty() ? "." : " except " + missing + "."));
      return;
    }
    if (!heading.equals(FlagSet.OWN)) {
      blocks.add("### " + heading);
    }
    options(flags);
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
      String meaning = escape(flag.description()) + (flag.isRepeatable() ? " (repeatable)" : "");
      String row = row(code(flag.label()), meaning, code(flag.defaultValue()));
      rows.add(variables ? row + " " + code(flag.variable()) + " |" : row);
    }
    if (variables) {
      table(rows, "option", "meaning", "default", "environment variable");
    } else {
      table(rows, "option", "meaning", "default");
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
