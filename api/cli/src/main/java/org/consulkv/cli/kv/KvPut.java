package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;

/// `consul kv put`.
public final class KvPut extends ClientCommand {
  private final Flag acquire =
      flags.toggle(
          "acquire",
          "Acquires the lock on the key for the session given with -session, and writes the value"
              + " if this succeeds. Creates the key if it does not exist.");
  private final Flag base64 =
      flags.toggle("base64", "Decodes the value from base64 before it is written.");
  private final Flag cas =
      flags.toggle(
          "cas",
          "Check and set: writes only if the key's ModifyIndex is still the one given with"
              + " -modify-index. An index of 0 writes only if the key does not exist.");
  private final Flag keyFlags =
      flags.declare(
          "flags", FlagKind.UINT, "0", "An unsigned number of your own to store with the value.");
  private final Flag modifyIndex =
      flags.declare("modify-index", FlagKind.UINT, "0", "The ModifyIndex that -cas expects.");
  private final Flag release =
      flags.toggle(
          "release",
          "Releases the lock on the key that the session given with -session holds, and writes the"
              + " value.");
  private final Flag session =
      flags.string("session", "The `id` of an existing session, for -acquire and -release.");

  private final Flag ttl = flags.string("ttl", "Deletes the key after this time.").hide();
  private final Flag fence =
      flags.toggle("fence", "With -acquire, prints only the fencing number.").hide();

  public KvPut() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul kv put [options] KEY [DATA]

      Writes a value. DATA is the value itself, "@" and the name of a file, or "-" for
      standard input. Without DATA, the value is empty.

          $ consul kv put redis/config/connections 5
          $ consul kv put config/program/license @license.lic
          $ echo 5 | consul kv put redis/config/connections -

      To write only if the key has not changed since index 844:

          $ consul kv put -cas -modify-index=844 redis/config/connections 5

      To write only if the session acquires the lock:

          $ consul kv put -acquire -session=abc123 redis/lock/update host1

      Add -fence to print only the fencing number of the lock.

      To delete the key after 30 seconds, unless it is written or renewed before:

          $ consul kv put -ttl=30s workers/host1 idle
    """;
  }

  @Override
  protected String failure() {
    return "Error! Failed writing data";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() || arguments.get(0).isEmpty()) {
      return terminal.fail("Error! Missing KEY argument");
    }
    if (arguments.size() > 2) {
      return terminal.fail(
          "Error! Too many arguments (expected 1 or 2, got " + arguments.size() + ")");
    }
    String key = arguments.get(0);
    byte[] value =
        arguments.size() < 2 ? new byte[0] : InputFiles.dataOf(arguments.get(1), terminal);
    if (base64.isOn()) {
      value = decode(value, terminal);
    }
    if ((acquire.isOn() || release.isOn()) && session.text().isEmpty()) {
      return terminal.fail("Error! Missing -session (required with -acquire and -release)");
    }
    Request request = KvWrite.put(client, key, value, keyFlags.number());
    if (ttl.isSet()) {
      request.param("ttl", ttl.text());
    }
    if (fence.isOn()) {
      return acquireWithFence(request, terminal);
    }
    if (cas.isOn()) {
      return checkAndSet(request, key, terminal);
    }
    if (acquire.isOn()) {
      return lock(request.param("acquire", session.text()), "acquire", key, terminal);
    }
    if (release.isOn()) {
      return lock(request.param("release", session.text()), "release", key, terminal);
    }
    request.sendOk().close();
    return reportSuccess(key, terminal);
  }

  /// As in Consul, invalid Base64 results in an error message, but the part before the error is
  /// written anyway. Scripts may depend on this.
  private static byte[] decode(byte[] value, Terminal terminal) {
    GoBase64 decoded = GoBase64.decode(value);
    if (!decoded.error().isEmpty()) {
      terminal.error("Error! Cannot base 64 decode data: " + decoded.error());
    }
    return decoded.bytes();
  }

  private int checkAndSet(Request request, String key, Terminal terminal) {
    long index = modifyIndex.number();
    if (KvWrite.send(request.param("cas", Long.toUnsignedString(index)))) {
      return reportSuccess(key, terminal);
    }
    return terminal.fail(
        "Error! Did not write to "
            + key
            + (index == 0
                ? ": CAS performed with index=0 and key already exists."
                : ": CAS failed"));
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
    if (!KvWrite.send(request)) {
      return terminal.fail("Error! Did not " + verb + " lock");
    }
    terminal.print("Success! Lock " + verb + "d on: " + key);
    return ExitCode.OK;
  }

  private static int reportSuccess(String key, Terminal terminal) {
    terminal.print("Success! Data written to: " + key);
    return ExitCode.OK;
  }
}
