package org.consulkv.cli.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;

/// `consul tls cert create`.
public final class TlsCertCreate extends Command {
  private static final String WARNING =
      """
      ==> WARNING: Anyone who has this certificate and its key can act as a server,
          and so read all data of the cluster, with its tokens and private keys.
          Copy the two files only to the server that will use them.\
      """;

  private final Flag dnsNames =
      flags.list(
          "additional-dnsname", "NAME", "Makes the certificate valid for this host name too");
  private final Flag addresses =
      flags.list("additional-ipaddress", "IP", "Makes the certificate valid for this address too");
  private final Flag ca =
      flags.string("ca", "FILE", "CA certificate; DOMAIN-agent-ca.pem if omitted");
  private final Flag cli =
      flags.toggle("cli", "For an HTTPS API client; not valid as a server certificate");
  private final Flag client = flags.toggle("client", "For a client agent");
  private final Flag days = flags.integer("days", "365", "Lifetime of the certificate in days");
  private final Flag datacenter =
      flags.string("dc", "NAME", "Datacenter in the certificate's name").byDefault("dc1");
  private final Flag domain =
      flags.string("domain", "DOMAIN", "DNS domain of the cluster").byDefault("consul");
  private final Flag key =
      flags.string("key", "FILE", "CA private key; DOMAIN-agent-ca-key.pem if omitted");
  private final Flag node =
      flags.string("node", "NODE", "With -server, adds the name NODE.server.DC.DOMAIN");
  private final Flag server =
      flags.toggle("server", "For a server; other agents trust its holder as a server");

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul tls cert create [options]",
        "Creates a certificate for an agent or the command line",
        """
        Specify exactly one of -server, -client and -cli. The command writes a
        certificate and its key to the current directory, as in dc1-server-consul-0.pem
        and dc1-server-consul-0-key.pem, with the first number that is free.

        Every certificate is valid for localhost, and agent certificates also for
        127.0.0.1.
        """,
        "consul tls cert create -server -dc=dc1 -additional-ipaddress=10.0.0.1");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if ((server.isOn() ? 1 : 0) + (client.isOn() ? 1 : 0) + (cli.isOn() ? 1 : 0) != 1) {
      return terminal.fail("Please provide either -server, -client, or -cli");
    }
    if (node.isSet() && !server.isOn()) {
      return terminal.fail("-node requires -server");
    }
    String kind = server.isOn() ? "server" : client.isOn() ? "client" : "cli";
    String caFile = ca.isSet() ? ca.text() : domain.text() + "-agent-ca.pem";
    String keyFile = key.isSet() ? key.text() : domain.text() + "-agent-ca-key.pem";
    Issuer issuer = issuer(caFile, keyFile);
    if (server.isOn()) {
      terminal.printText(WARNING);
    }
    terminal.print("==> Using " + caFile + " and " + keyFile);
    String prefix = unusedPrefix(datacenter.text() + "-" + kind + "-" + domain.text() + "-");
    try {
      KeyPair keys = Issuer.newKeys();
      String pem = issuer.sign(request(kind), keys.getPublic(), InstantSource.system());
      PemFiles.write(prefix + ".pem", pem, false, terminal);
      PemFiles.write(prefix + "-key.pem", Issuer.pem(keys.getPrivate()), true, terminal);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return terminal.fail("Error generating the certificate: " + e.getMessage());
    }
    return ExitCode.OK;
  }

  private static Issuer issuer(String caFile, String keyFile) {
    try {
      return Issuer.read(Path.of(caFile), Path.of(keyFile));
    } catch (NoSuchFileException e) {
      String error = "Error reading CA: open " + e.getMessage() + ": no such file or directory";
      throw new CommandError(
          error, List.of("Run \"consul tls ca create\" first, or pass your CA with -ca and -key."));
    } catch (IOException e) {
      throw new CommandError("Error reading CA: " + e.getMessage());
    }
  }

  private static String unusedPrefix(String start) {
    int number = 0;
    while (Files.exists(Path.of(start + number + ".pem"))) {
      number++;
    }
    return start + number;
  }

  private CertificateRequest request(String kind) {
    String name = kind + "." + datacenter.text() + "." + domain.text();
    List<String> names = new ArrayList<>();
    if (node.isSet()) {
      names.add(node.text() + "." + name);
    }
    names.addAll(dnsNames.all());
    names.add(name);
    names.add("localhost");
    List<String> allAddresses = new ArrayList<>(addresses.all());
    if (!cli.isOn()) {
      allAddresses.add("127.0.0.1");
    }
    return new CertificateRequest(
        name,
        names,
        allAddresses,
        List.of(),
        false,
        cli.isOn()
            ? List.of(CertificateRequest.CLIENT_AUTH)
            : List.of(CertificateRequest.SERVER_AUTH, CertificateRequest.CLIENT_AUTH),
        List.of(),
        PemFiles.validity(days));
  }
}
