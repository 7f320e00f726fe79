package org.consulkv.cli.command;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.text.RawText;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.cli.flag.OptionOrder;
import org.consulkv.net.Ascii;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.ShellWords;
import org.jspecify.annotations.Nullable;

/// A command with its flags and help. The constructor declares the flags. An object runs only once.
///
/// Threading: confined to one thread.
public abstract class Command {
  private static final String TOO_MANY = "Too many arguments";

  /// The commands that scripts for Consul may call with arguments, and where that does no harm.
  private static final String IGNORING_ARGUMENTS =
      "consul (members|info|version|reload|monitor|acl .* (list|read)|config (list|read)"
          + "|operator (raft list-peers|autopilot (state|get-config)))";

  private static final int MAX_LISTED_FLAGS = 20;

  protected final FlagSet flags = new FlagSet();
  private final Set<String> reportedFlags = new HashSet<>();
  private List<String> correctedOrder = List.of();

  private @Nullable OutputFormat declaredFormat;
  private boolean listsFormats = true;

  private int textArguments = Integer.MAX_VALUE;
  private int ownArguments = Integer.MAX_VALUE;
  private @Nullable String surplus;

  /// Declares `-format`, whose value is checked before the command runs.
  protected final OutputFormat outputFormat() {
    return declareFormat("pretty", "Prints text (pretty) or JSON (json)");
  }

  /// Like [#outputFormat], but the error for an unknown one is exactly Consul's, without choices.
  protected final OutputFormat outputFormatOfConsul() {
    listsFormats = false;
    return outputFormat();
  }

  /// Declares `-format` for a command that always prints JSON.
  protected final void acceptJsonFormat() {
    var _ = declareFormat("json", "Only json, which this command always prints");
  }

  private OutputFormat declareFormat(String byDefault, String description) {
    declaredFormat =
        new OutputFormat(flags.string("format", "FORMAT", description).byDefault(byDefault));
    return declaredFormat;
  }

  /// The part of the help that is not derived from the flags.
  public abstract CommandHelp describe();

  /// Runs the command.
  ///
  /// @param arguments the arguments after the flags
  /// @return the exit status
  protected abstract int run(List<String> arguments, Terminal terminal);

  /// Parses the flags and runs the command. After a success, warns about each flag that the command
  /// did not use.
  public final int execute(List<String> arguments, Terminal terminal) {
    int status = parseAndRun(arguments, terminal);
    if (status == ExitCode.FAILED) {
      explainDurations(arguments, terminal);
    }
    return status;
  }

  /// Reads the arguments as they were typed, because the option may be misplaced, or its value may
  /// be checked only by the agent.
  private void explainDurations(List<String> arguments, Terminal terminal) {
    Matcher option =
        Pattern.compile("(?:^| )--?([a-z-]+)[= ]([0-9]{1,6})([dw]?)(?= |$)")
            .matcher(String.join(" ", arguments));
    while (option.find()) {
      Flag flag = flags.find(option.group(1));
      if (!option.group(3).isEmpty()) {
        terminal.hint("A duration has no unit for days or weeks. Write hours: 7d is 168h.");
      } else if (flag != null
          && flag.label().endsWith("=DURATION")
          && !option.group(2).equals("0")) {
        terminal.hint(
            "A duration needs a unit, as in -" + flag.name() + "=" + option.group(2) + "s.");
      }
    }
  }

  private int parseAndRun(List<String> arguments, Terminal terminal) {
    List<String> rest;
    try {
      rest = flags.parse(arguments);
      flags.refuseRepeated(this::name);
    } catch (FlagError e) {
      terminal.error(e.text());
      terminal.usage(shortHelp());
      suggestFlags(e, terminal);
      List<String> operands = arguments.stream().filter(it -> !it.startsWith("-")).toList();
      return exitStatus(operands, onInvalidFlags(e, terminal));
    }
    return exitStatus(rest, checkAndRun(arguments, rest, terminal));
  }

  /// Lets a command follow the convention of another program.
  ///
  /// @param arguments those after the flags; after an invalid flag, all that start with no dash
  protected int exitStatus(List<String> arguments, int status) {
    return status;
  }

  private int checkAndRun(List<String> arguments, List<String> rest, Terminal terminal) {
    for (int i = 0; i < arguments.size() - Math.max(0, rest.size() - textArguments); i++) {
      if (!Ascii.isAscii(arguments.get(i)) && !RawText.isUtf8(arguments.get(i))) {
        return terminal.fail(
            "Error: argument "
                + (i + 1)
                + " of \""
                + name()
                + "\" is not valid UTF-8. Convert it, or give a file as /dev/stdin.");
      }
    }
    List<String> values = new ArrayList<>(rest);
    values.addAll(flags.quotableValues());
    terminal.setArguments(values);
    correctedOrder = OptionOrder.corrected(flags, arguments, ownArguments);
    int status =
        rest.isEmpty() || acceptsArguments(rest, terminal)
            ? runAndReport(rest, terminal)
            : ExitCode.FAILED;
    if (hasMisplacedOptions()) {
      terminal.hint(
          (describe().usage().endsWith("[options]")
                  ? "Pass all values as options: "
                  : "Options come before arguments: ")
              + correctedLine());
    }
    return status;
  }

  /// Prevents that arguments are ignored in silence: `maint -enable web` must not put the whole
  /// node into maintenance. The usage line says whether a command has any.
  private boolean acceptsArguments(List<String> arguments, Terminal terminal) {
    String usage = describe().usage();
    boolean isAgent = usage.startsWith("consul agent ");
    // As Consul's does, keygen ignores its arguments without a warning.
    boolean hasNone =
        usage.endsWith("[options]") || (usage.equals(name()) && !usage.equals("consul keygen"));
    if (isAgent || !hasNone) {
      terminal.hintAfterSurplus(() -> surplusHints(arguments));
      return true;
    }
    if (name().matches(IGNORING_ARGUMENTS) && !hasMisplacedOptions()) {
      terminal.error("Warning: this command takes no arguments, and ignores them");

      return true;
    }
    terminal.error(TOO_MANY + " (expected 0, got " + arguments.size() + ")");
    surplusHints(arguments).forEach(terminal::hint);
    if (!hasMisplacedOptions()) {
      terminal.hint(describeSurplus());
    }
    if (!flags.given().isEmpty() && flags.given().getLast().flag().label().endsWith("=TEXT")) {
      terminal.hint("Put quotes around a value with spaces.");
    }
    return false;
  }

  private List<String> surplusHints(List<String> arguments) {
    if (hasMisplacedOptions()) {
      return List.of();
    }
    for (String word : arguments) {
      if (word.matches("--?[a-zA-Z].*")) {
        String name = word.replaceFirst("--?([^=]*).*", "$1");
        return Stream.concat(
                Stream.of("Options come before arguments, and there is no option -" + name + "."),
                flags.suggestions(name).stream().map(it -> explain(it, "Did you mean ", "? ")))
            .toList();
      }
    }
    String first = arguments.getFirst();
    if (first.matches("true|false")) {
      return List.of(
          "Pass a Boolean option alone, or with its value after an equals sign, as in"
              + " -stale=false.");
    }
    for (Flag flag : flags.sections().values().stream().flatMap(List::stream).toList()) {
      if (flag.name()
          .equals(first.equals("on") ? "enable" : first.equals("off") ? "disable" : first)) {
        return List.of("Did you mean the option " + flag.label() + "?");
      }
    }
    CommandHelp help = describe();
    return List.of("Usage: " + help.usage(), "Example: " + help.examples().getFirst());
  }

  /// Says what to give a command without arguments instead.
  protected final void explainSurplus(String hint) {
    surplus = hint;
  }

  private String describeSurplus() {
    return surplus != null
        ? surplus
        : ownOptions().orElse(describe().summary() + ". It has no arguments.") + listHint();
  }

  /// Fails because a required option is missing, whose value may have been given as an argument.
  protected final int failForMissingOption(
      String error, List<String> arguments, Terminal terminal) {
    return terminal.fail(
        new CommandError(error, arguments.isEmpty() ? List.of() : List.of(describeSurplus())));
  }

  /// Names the command that lists what an `acl` command selects; empty for other commands.
  private String listHint() {
    return name().matches("consul acl \\S+ (read|update|delete|clone)")
        ? ". \"" + name().replaceFirst("\\S+$", "list") + "\" shows the IDs and names."
        : "";
  }

  private Optional<String> ownOptions() {
    List<Flag> own = flags.sections().getOrDefault(FlagSet.OWN, List.of());
    return own.isEmpty() || own.size() > MAX_LISTED_FLAGS
        ? Optional.empty()
        : Optional.of(
            "Its own options: " + String.join(" ", own.stream().map(Flag::label).toList()));
  }

  private static String explain(Flag flag, String before, String after) {
    String notes =
        flag.isRepeatable()
            ? " Repeat the option for each value."
            : flag.label().endsWith("=N") ? " N is a whole number." : "";
    return before + flag.label() + after + flag.description() + "." + notes;
  }

  private void suggestFlags(FlagError error, Terminal terminal) {
    List<Flag> suggested = flags.suggestions();
    for (Flag flag : suggested) {
      terminal.hint(
          !error.unknownName().isEmpty()
              ? explain(flag, "Did you mean ", "? ")
              : explain(flag, "", ": "));
      String placeholder = flag.label().replaceFirst(".*=", "");
      Pattern.compile("An? " + Pattern.quote(placeholder) + " is .*?[.](?=\\s|$)", Pattern.DOTALL)
          .matcher(describe().details())
          .results()
          .forEach(sentence -> terminal.hint(sentence.group().replace('\n', ' ')));
    }
    if (suggested.isEmpty() && error.unknownName().matches("k|insecure.*|(tls-)?skip-verify")) {
      terminal.hint("To accept any certificate, set CONSUL_HTTP_SSL_VERIFY=false.");
    } else if (error.unknownName().equals("d") && name().equals("consul agent")) {
      terminal.hint(
          "An agent stays in the foreground. Run it with systemd, or append & in a shell.");
    } else if (suggested.isEmpty()) {
      ownOptions().ifPresent(terminal::hint);
    }
  }

  private int runAndReport(List<String> rest, Terminal terminal) {
    String formatError = declaredFormat == null ? "" : declaredFormat.error(listsFormats);
    if (!formatError.isEmpty()) {
      return terminal.fail(formatError);
    }
    try {
      int status = run(rest, terminal);
      if (status == 0) {
        warnAboutUnusedFlags(terminal);
      }
      return status;
    } catch (CommandError e) {
      return terminal.fail(e);
    }
  }

  /// Sets the number of arguments that must be UTF-8, as all flags must. The command passes further
  /// ones on as [bytes][RawText].
  protected final void limitTextArguments(int count) {
    textArguments = count;
  }

  /// Sets the number of arguments after which options belong to a program that the command runs.
  protected final void limitOwnArguments(int count) {
    ownArguments = count;
  }

  /// Whether one of the arguments is an option of this command, and was not marked with `--`.
  protected final boolean hasMisplacedOptions() {
    return !correctedOrder.isEmpty();
  }

  /// Omits the hint that corrects the order of options, because that line would fail too.
  protected final void omitCorrectedOrder() {
    correctedOrder = List.of();
  }

  /// Returns only the usage if the line may hold credentials.
  private String correctedLine() {
    String usage = describe().usage();
    boolean hasPassword =
        correctedOrder.stream().anyMatch(it -> it.matches("(?s)(.*://|--?http-addr=)[^/]*@.*"));
    return hasPassword || usage.matches("consul (acl|agent|keyring) .*")
        ? usage
        : name() + " " + ShellWords.join(correctedOrder);
  }

  private String name() {
    return describe().usage().replaceFirst(" [^a-z].*", "");
  }

  /// Warns once about each flag that the command has not used. A command that runs until it is
  /// interrupted calls this itself.
  protected final void warnAboutUnusedFlags(Terminal terminal) {
    for (String name : flags.withoutEffect()) {
      if (reportedFlags.add(name)) {
        terminal.error("Warning: -" + name + " has no effect in this command");
      }
    }
  }

  /// Called after the error about invalid flags was printed. Subclasses may print more.
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    return ExitCode.FAILED;
  }

  /// The complete help text.
  public final String help() {
    return HelpText.of(describe(), Map.of(), flags);
  }

  /// The few lines of help that follow an error.
  public final String shortHelp() {
    CommandHelp help = describe();
    return "Usage: "
        + help.usage()
        + "\nExample: "
        + help.examples().getFirst()
        + "\nRun \""
        + name()
        + " -help\" for all options.";
  }

  public final FlagSet flags() {
    return flags;
  }

  /// @throws CommandError if there is more than one argument after the flags
  public static void refuseSecondArgument(List<String> arguments) {
    if (arguments.size() > 1) {
      throw CommandError.surplus(TOO_MANY + " (expected 1, got " + arguments.size() + ")");
    }
  }

  /// @throws CommandError unless the name of a file is the only argument
  protected static String fileArgument(List<String> arguments) {
    if (arguments.isEmpty() || arguments.getFirst().isEmpty()) {
      throw new CommandError("Missing FILE argument");
    }
    refuseSecondArgument(arguments);
    return arguments.getFirst();
  }

  /// Prints an error and the short help on standard error.
  protected final int failWithHelp(String error, Terminal terminal) {
    terminal.error(error);
    terminal.error("");
    terminal.usage(shortHelp());
    return ExitCode.FAILED;
  }
}
