package org.consulkv.interop.migrate;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.cli.command.Advice;
import org.consulkv.cli.command.ClientFlags;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;

/// The options for connections to the old cluster.
final class SourceFlags {
  private final Flag tokenFile;
  private final Flag caFile;
  private final Flag clientCert;
  private final Flag clientKey;
  private final Flag serverName;

  SourceFlags(FlagSet flags) {
    tokenFile =
        flags.string(
            "from-token-file", "FILE", "Reads the old cluster's management token from this file");
    caFile = flags.string("from-ca-file", "FILE", "Like -ca-file, for the connection to -from");
    clientCert = flags.string("from-client-cert", "FILE", "Certificate to present to that agent");
    clientKey = flags.string("from-client-key", "FILE", "Private key of -from-client-cert");
    serverName =
        flags.string("from-tls-server-name", "NAME", "Name to expect in that agent's certificate");
  }

  Token token(Terminal terminal) {
    return tokenFile.isSet()
        ? Token.inFile(tokenFile.text(), ClientFlags.fileText(tokenFile.text()))
        : Token.of(terminal.environment("CONSUL_FROM_TOKEN"));
  }

  Client client(String address, Token token, Terminal terminal) {
    var client =
        new Client(
            new ClientConfig(
                address,
                token,
                "",
                false,
                true,
                caFile.text(),
                "",
                clientCert.text(),
                clientKey.text(),
                serverName.text(),
                "",
                "",
                "",
                false,
                System.getenv()));
    String tokenSource = tokenFile.isSet() ? "-from-token-file" : "CONSUL_FROM_TOKEN";
    var options =
        new Advice.Options("-from", "-from-token-file or CONSUL_FROM_TOKEN", tokenSource, "-from-");
    Advice.install(client, options, terminal, _ -> List.of());
    return client;
  }
}
