package org.consulkv.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.cli.AllCommands.PAGES;
import static org.consulkv.cli.AllCommands.TABLE;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.excluded.ExcludedCommands;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class HelpPagesTest {
  private static final String ONE_LINE = "[A-Z][^\n]+[^.\n]";
  private static final Pattern INVOCATION =
      Pattern.compile("(?:^|\\| |\\$\\()consul ((?:'[^']*'|[^|>)])+)");

  private final CliRunner shell = new CliRunner();

  static Stream<String> names() {
    return AllCommands.names();
  }

  @ParameterizedTest(name = "consul {0}")
  @MethodSource("names")
  void everyPageHasTheSameForm(String name) {
    CommandHelp help = PAGES.description(name);
    assertThat(help.usage() + " ").startsWith(("consul " + name).strip() + " ");
    assertThat(help.summary()).matches(ONE_LINE);
    assertThat(help.details().lines()).allMatch(line -> line.length() <= 80, "80 columns");
    assertThat(shell.run((name + " -help").strip().split(" "))).isZero();
    assertThat(shell.out().lines()).filteredOn(line -> line.length() > 120).isEmpty();
    for (String word : AllCommands.TABLE.subcommands(name)) {
      assertThat(shell.out()).contains("\n  " + word + "  ");
    }
    assertThat(flags(name)).extracting(Flag::name).doesNotHaveDuplicates();
    for (Flag flag : flags(name)) {
      assertThat(flag.description()).matches(ONE_LINE).doesNotContain("default:", "CONSUL_");
      assertThat(shell.out()).contains("\n  " + flag.label() + "  ");
    }
  }

  @ParameterizedTest(name = "consul {0}")
  @MethodSource("names")
  void everyPageHasExamplesThatParse(String name) throws FlagError {
    assertThat(PAGES.description(name).examples())
        .isNotEmpty()
        .allMatch(example -> example.contains("consul " + name));
    for (String example : PAGES.description(name).examples()) {
      var invocations = INVOCATION.matcher(example).results().toList();
      assertThat(invocations).as(example).isNotEmpty();
      for (var invocation : invocations) {
        requireValid(Completer.words(invocation.group(1).replace(" -help", "")));
      }
    }
  }

  private static void requireValid(List<String> words) throws FlagError {
    int length = AllCommands.TABLE.nameLength(words);
    var command =
        requireNonNull(TABLE.find(String.join(" ", words.subList(0, length))), words::toString);
    int end = words.contains("--") ? words.indexOf("--") : words.size(); // a program follows
    assertThat(command.flags().parse(words.subList(length, end)))
        .as("arguments of %s", words)
        .noneMatch(argument -> argument.matches("-.+"));
  }

  @Test
  void everyListedCommandExists() {
    assertThat(AllCommands.TABLE.names())
        .doesNotHaveDuplicates()
        .allMatch(name -> TABLE.find(name) != null);
  }

  @Test
  void marksExactlyTheCommandsThatAreNotAvailable() {
    for (String name : AllCommands.TABLE.names()) {
      assertThat(PAGES.description(name).summary().endsWith("(not available)"))
          .as(name)
          .isEqualTo(ExcludedCommands.find(name) != null);
    }
    assertThat(PAGES.text("")).containsPattern("\n  exec .*\\(not available\\)\n");
    assertThat(PAGES.text("connect")).containsPattern("\n  envoy .*\\(not available\\)\n");
  }

  private static List<Flag> flags(String name) {
    return PAGES.flags(name).sections().values().stream().flatMap(List::stream).toList();
  }

  @ParameterizedTest(name = "consul help {0}")
  @MethodSource("names")
  void helpIsAlsoACommand(String name) {
    assertThat(shell.run(("help " + name).strip().split(" "))).isZero();
    assertThat(shell.out()).isEqualTo(PAGES.text(name) + "\n");
  }

  @Test
  void helpNamesAnUnknownCommand() {
    assertThat(shell.run("help", "kv", "gte")).isOne();
    assertThat(shell.err()).contains("unknown command \"gte\"");
  }
}
