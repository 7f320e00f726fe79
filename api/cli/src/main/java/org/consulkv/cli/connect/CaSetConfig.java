package org.consulkv.cli.connect;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul connect ca set-config`.
final class CaSetConfig extends ClientCommand {
  private final Flag file = flags.string("config-file", "File with the configuration as JSON.");
  private final Flag force =
      flags.toggle(
          "force-without-cross-signing",
          "Rotates the root even if the old one cannot cross-sign it. Connections may fail until"
              + " all services trust the new root.");

  CaSetConfig() {
    super(RequestScope.DATACENTER);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul connect ca set-config [options]

      Replaces the configuration of the certificate authority for services. Omitted
      fields return to their defaults, except PrivateKey and its type and size, so
      start from the current configuration:

          $ consul connect ca get-config | jq '.Config.LeafCertTTL = "12h"' > ca.json
          $ consul connect ca set-config -config-file=ca.json

      Another PrivateKey, RootCert, PrivateKeyType or PrivateKeyBits rotates the
      root. Agents then renew all certificates. Other changes apply only to new
      certificates.

      To use your own root, set RootCert and PrivateKey to PEM text, not to paths.
      Omitting RootCert later replaces it with a generated root. Replace it before it
      expires; servers report the seconds left as mesh.active-root-ca.expiry.
    """;
  }

  @Override
  protected String failure() {
    return "Error setting CA configuration";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    ConnectCommands.requireNone(arguments);
    if (file.text().isEmpty()) {
      return terminal.fail("The -config-file flag is required");
    }
    JsonObject config = ConnectCommands.readObject(file.text());
    ConnectCommands.send(
        client.put("/v1/connect/ca/configuration"),
        force.isOn() ? config.put("ForceWithoutCrossSigning", true) : config);
    terminal.print("Configuration updated!");
    return ExitCode.OK;
  }
}
