package org.consulkv.cli.kv;

import java.io.File;
import java.util.List;
import java.util.OptionalLong;
import org.consulkv.base.text.GoBase64;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.guard.Guard;
import org.consulkv.guard.GuardedWrite;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// `consul kv put`.
public final class KvPut extends ClientCommand {
  /// The options that other programs have for a key and its value.
  private static final String DATA_OPTIONS = "(f|(from-)?file|key|value|data)";

  private static final String DATA_HINT =
      "KEY and DATA are arguments. DATA is the value, @FILE, or - for standard input.";

  private final Flag acquire =
      flags.toggle("acquire", "Locks the key for -session, and writes only if that succeeds");
  private final Flag base64 = flags.toggle("base64", "Decodes DATA from Base64 before writing it");
  private final Flag cas =
      flags.toggle("cas", "Writes only if the key still has the index in -modify-index");
  private final Flag keyFlags =
      flags.unsigned("flags", "0", "Stores a number with the key, for your own use");
  private final Flag modifyIndex =
      flags.unsigned("modify-index", "0", "Index for -cas; with 0, only a new key is written");
  private final Flag release =
      flags.toggle("release", "Unlocks the key, and writes only if -session holds the lock");
  private final Flag session = flags.string("session", "ID", "Session for -acquire and -release");

  private final Flag ttl =
      flags.extension("ttl", "DURATION", "Deletes the key after this time unless it is renewed");
  private final Flag fence =
      flags.toggle("fence", "With -acquire, prints the lock's fencing number").asExtension();
  private final Flag message = MessageFlag.declare(flags);
  private final BindingFlags binding = new BindingFlags(flags);
  private final GuardFlags guard = new GuardFlags(flags);

  public KvPut() {
    super(RequestScope.NAMESPACE, "Error! Failed writing data");
    limitTextArguments(0);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv put [options] KEY [DATA]",
        "Writes a value",
        """
        Give the value as DATA, or read it from a file with @FILE, or from standard
        input with -. Omit it for an empty value. Each write replaces the flags and the
        TTL of the key, so a write without -ttl makes the key permanent.

        With -check, -http, -tcp, -grpc or -check-ttl, the key is health-checked: see
        "consul kv bind". These options replace all its checks; a write without them
        keeps them.
        """
            + GuardFlags.HELP,
        "consul kv put app/color blue",
        "consul kv put -guard=web -bake=2m config/web/pool 50",
        "consul kv put -ttl=30s workers/a idle",
        "consul kv put -message=\"ticket 481\" app/limit 200",
        "consul kv put -http=http://{value}/ready -probe-from=servers backends/a 10.0.0.5:8080",
        "consul kv put -cas -modify-index=42 app/settings @settings.json");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() || arguments.get(0).isEmpty()) {
      return terminal.fail("Error! Missing KEY argument");
    }
    if (arguments.size() > 2) {
      int _ =
          terminal.fail(
              CommandError.surplus(
                  "Error! Too many arguments (expected 1 or 2, got " + arguments.size() + ")"));
      if (!hasMisplacedOptions()
          && arguments.stream().noneMatch(it -> it.matches("--?[a-zA-Z].*"))) {
        terminal.hint("The arguments are KEY and VALUE. Put quotes around a value with spaces.");
      } else if (arguments.stream().anyMatch(it -> it.matches("--?" + DATA_OPTIONS + "(=.*)?"))) {
        terminal.hint(DATA_HINT);
      }
      return ExitCode.FAILED;
    }
    if (hasMisplacedOptions()) {
      return refuseOptionAsValue(arguments, terminal);
    }
    if (modifyIndex.isSet() && !cas.isOn()) {
      return terminal.fail("Cannot specify -modify-index without -cas!");
    }
    String key = arguments.get(0);
    byte[] value =
        arguments.size() < 2 ? new byte[0] : InputFiles.dataOf(arguments.get(1), terminal);
    if (base64.isOn()) {
      value = decode(value, terminal);
    }
    guard.validate("acquire", "release", "session", "fence", "ttl");
    if (guard.isSet()) {
      return putGuarded(key, value, client, terminal);
    }
    if ((acquire.isOn() || release.isOn()) && session.text().isEmpty()) {
      return terminal.fail("Error! Missing -session (required with -acquire and -release)");
    }
    Request request = binding.addTo(KvCalls.put(client, key, value, keyFlags.number()));
    request.paramIf(ttl.isSet(), "ttl", ttl.text());
    request.paramIf(message.isSet(), "message", message.text());
    int status = send(request, key, terminal);
    if (status == ExitCode.OK) {
      binding.advise(value, client, terminal);
      if (arguments.size() == 1 && key.matches("[^=]+=[^=].*")) {
        terminal.hint(
            "The key's name includes the =, and its value is empty. Write KEY VALUE with a space,"
                + " and remove this key with: consul kv delete "
                + ShellWords.operand(key));
      } else if (arguments.size() == 2 && namesFile(arguments.get(1))) {
        terminal.hint(
            "The value is the name of a file. To store its contents, write "
                + ShellWords.quote("@" + arguments.get(1)));
      }
    }
    return status;
  }

  private int putGuarded(String key, byte[] value, Client client, Terminal terminal) {
    if (binding.isSet()) {
      return terminal.fail("Error! -guard cannot be combined with options for the key's checks");
    }
    if (!KvCalls.fitsInPath(key)) {
      return terminal.fail(
          "Error! KEY must not start with a slash, or have a part that is empty, . or ..");
    }
    OptionalLong expected =
        cas.isOn() ? OptionalLong.of(modifyIndex.number()) : OptionalLong.empty();
    var write = new GuardedWrite.OfKey(key, value, keyFlags.number(), expected, message.text());
    long _ = guard.run(write, client, terminal);
    return reportSuccess(key, terminal);
  }

  private static boolean namesFile(String value) {
    return !value.startsWith("@")
        && value.contains(".")
        && value.length() < 256
        && new File(value).isFile();
  }

  @Override
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    if (error.unknownName().matches(DATA_OPTIONS)) {
      terminal.hint(DATA_HINT);
    }
    return ExitCode.FAILED;
  }

  private int send(Request request, String key, Terminal terminal) {
    if (fence.isOn()) {
      return acquireWithFence(request, terminal);
    }
    if (cas.isOn()) {
      acquire.setUsed(false);
      release.setUsed(false);
      return checkAndSet(request, key, terminal);
    }
    if (acquire.isOn()) {
      release.setUsed(false);
      return lock(request.param("acquire", session.text()), "acquire", key, terminal);
    }
    if (release.isOn()) {
      return lock(request.param("release", session.text()), "release", key, terminal);
    }
    request.sendOk().close();
    return reportSuccess(key, terminal);
  }

  private static String withoutSecret(String option) {
    String name = option.substring(0, option.indexOf('=') + 1);
    return switch (name) {
      case "-token=", "--token=" -> name + "SECRET";
      case "-http-addr=", "--http-addr=" ->
          name + ShellWords.withoutCredentials(option.substring(name.length()));
      default -> option;
    };
  }

  private static int refuseOptionAsValue(List<String> arguments, Terminal terminal) {
    String option = withoutSecret(arguments.getLast());
    terminal.error(
        "Error! Nothing was written: "
            + ShellWords.quote(option)
            + " is an option, but stands in the place of the value");
    terminal.hint(
        "To store this text, put -- before the key: consul kv put -- "
            + ShellWords.join(List.of(arguments.getFirst(), option)));
    return ExitCode.FAILED;
  }

  /// As in Consul, invalid Base64 results in an error message, but the part before the error is
  /// written anyway. Scripts may depend on this.
  private static byte[] decode(byte[] value, Terminal terminal) {
    GoBase64 decoded = GoBase64.decode(value);
    if (!decoded.error().isEmpty()) {
      terminal.error("Error! Cannot base 64 decode data: " + decoded.error());
    }
    return decoded.bytes().toArray();
  }

  private int checkAndSet(Request request, String key, Terminal terminal) {
    long index = modifyIndex.number();
    if (KvCalls.write(request.param("cas", Long.toUnsignedString(index)))) {
      return reportSuccess(key, terminal);
    }
    terminal.error(
        "Error! Did not write to "
            + key
            + (index == 0
                ? ": CAS performed with index=0 and key already exists."
                : ": CAS failed"));
    if (index != 0 || !modifyIndex.isSet()) {
      terminal.hint(Guard.CAS_HINT);
    }
    return ExitCode.FAILED;
  }

  private int acquireWithFence(Request request, Terminal terminal) {
    if (!acquire.isOn() || cas.isOn() || release.isOn()) {
      return terminal.fail("Error! -fence requires -acquire without -cas and -release");
    }
    Response response = request.param("acquire", session.text()).param("details", "").sendOk();
    if (!response.text().contains("true")) {
      return terminal.fail("Error! Did not acquire lock");
    }
    String number = response.header("X-Consul-Fence");
    if (number.isEmpty()) {
      return terminal.fail("Error! Lock acquired, but the servers do not support fencing numbers");
    }
    terminal.print(number);
    return ExitCode.OK;
  }

  private static int lock(Request request, String verb, String key, Terminal terminal) {
    if (!KvCalls.write(request)) {
      return terminal.fail("Error! Did not " + verb + " lock");
    }
    terminal.print("Success! Lock " + verb + "d on: " + key);
    return ExitCode.OK;
  }

  private static int reportSuccess(String key, Terminal terminal) {
    terminal.print("Success! Data written to: " + key);
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.kind() == FailureKind.REFUSED && session.isSet()
        ? List.of(
            "-session needs the ID of a live session. To run a program under a lock, use \"consul"
                + " lock\".")
        : List.of();
  }
}
