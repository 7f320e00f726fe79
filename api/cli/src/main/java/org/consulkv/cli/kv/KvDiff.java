package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.jspecify.annotations.Nullable;

/// `consul kv diff`.
public final class KvDiff extends ClientCommand {
  private final Flag from = flags.string("from", "POINT", "Point of the old values; required");
  private final Flag to = flags.string("to", "POINT", "Point of the new values").byDefault("now");
  private final Flag recurse =
      flags.toggle("recurse", "Compares all keys that start with KEY, which may then be omitted");

  public KvDiff() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv diff -from=POINT [options] [KEY]",
        "Compares values at two points in the history",
        """
        Prints removed lines after "-" and added lines after "+". Binary values appear
        in Base64. The exit status is 0 whether or not there are differences.

        A POINT is an index, a time in RFC 3339 format, an age such as 5m, or "now".
        The servers need kv_history, which -dev enables.
        """,
        "consul kv diff -from=5m app/color",
        "consul kv diff -recurse -from=2026-01-31T08:00:00Z app/");
  }

  @Override
  protected String failure() {
    return "Error querying Consul agent";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, recurse.isOn());
    if (!from.isSet()) {
      return terminal.fail("Error! Missing -from");
    }
    try (Response earlier = read(client, key, from.text());
        Response later = read(client, key, to.text())) {
      compareAll(earlier, later, terminal);
    }
    return ExitCode.OK;
  }

  /// Both lists are in the order of the keys' bytes.
  private static void compareAll(Response earlier, Response later, Terminal terminal) {
    KvPair after = KvPair.next(later);
    for (KvPair before = KvPair.next(earlier); before != null; before = KvPair.next(earlier)) {
      byte[] key = before.key().getBytes(UTF_8);
      while (after != null && Arrays.compareUnsigned(after.key().getBytes(UTF_8), key) < 0) {
        compare(after.key(), null, after, terminal);
        after = KvPair.next(later);
      }
      if (after != null && after.key().equals(before.key())) {
        compare(before.key(), before, after, terminal);
        after = KvPair.next(later);
      } else {
        compare(before.key(), before, null, terminal);
      }
    }
    for (; after != null; after = KvPair.next(later)) {
      compare(after.key(), null, after, terminal);
    }
  }

  private Response read(Client client, String key, String point) {
    Request request = client.get("/v1/kv/" + PercentEncoding.key(key)).param("at", point);
    if (recurse.isOn()) {
      request.param("recurse", "");
    }
    return KvPair.orExplained(request.send()).downloaded();
  }

  private static void compare(
      String key, @Nullable KvPair before, @Nullable KvPair after, Terminal terminal) {
    long oldFlags = before == null ? 0 : before.flags();
    long newFlags = after == null ? 0 : after.flags();
    if (before != null
        && after != null
        && oldFlags == newFlags
        && before.base64().equals(after.base64())) {
      return;
    }
    terminal.print("--- " + label(key, before));
    terminal.print("+++ " + label(key, after));
    if (oldFlags != newFlags) {
      terminal.print(
          "flags " + Long.toUnsignedString(oldFlags) + " -> " + Long.toUnsignedString(newFlags));
    }
    for (String line : LineDiff.ofValues(value(before), value(after))) {
      terminal.print(line);
    }
  }

  private static String label(String key, @Nullable KvPair pair) {
    return key + (pair == null ? " (missing)" : "@" + pair.modifyIndex());
  }

  private static byte[] value(@Nullable KvPair pair) {
    return pair == null ? new byte[0] : pair.value();
  }
}
