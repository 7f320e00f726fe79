package org.consulkv.cli.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.process.ExitCode;

/// `consul tls ca create`.
public final class TlsCaCreate extends Command {
  private final Flag additionalNames =
      flags.list(
          "additional-name-constraint",
          "DOMAIN",
          "With -name-constraint, also permits this domain");
  private final Flag clusterId =
      flags.string("cluster-id", "ID", "Adds the URI spiffe://ID.DOMAIN to the certificate");
  private final Flag commonName =
      flags.string("common-name", "NAME", "Subject of the certificate; generated if omitted");
  private final Flag days = flags.integer("days", "1825", "Lifetime of the certificate in days");
  private final Flag domain =
      flags.string("domain", "DOMAIN", "DNS domain of the cluster").byDefault("consul");
  private final Flag nameConstraint =
      flags.toggle("name-constraint", "Restricts the CA to names under DOMAIN and localhost");

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul tls ca create [options]",
        "Creates a certificate authority for the agents",
        """
        Writes DOMAIN-agent-ca.pem and DOMAIN-agent-ca-key.pem to the current directory,
        and fails if either exists. Keep the key secret: it can sign a certificate for
        any server.
        """,
        "consul tls ca create -name-constraint");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    String certificate = domain.text() + "-agent-ca.pem";
    String key = domain.text() + "-agent-ca-key.pem";
    PemFiles.requireMissing(certificate);
    PemFiles.requireMissing(key);
    try {
      KeyPair keys = Issuer.newKeys();
      String name = commonName.isSet() ? commonName.text() : "Consul Agent CA " + number();
      String pem =
          Issuer.of(name, keys).sign(request(name), keys.getPublic(), InstantSource.system());
      PemFiles.write(certificate, pem, false, terminal);
      PemFiles.write(key, Issuer.pem(keys.getPrivate()), true, terminal);
    } catch (GeneralSecurityException e) {
      return terminal.fail("Error generating the certificate authority: " + e.getMessage());
    }
    return ExitCode.OK;
  }

  private CertificateRequest request(String name) {
    List<String> permitted = new ArrayList<>();
    if (nameConstraint.isOn()) {
      permitted.addAll(additionalNames.all());
      permitted.add(domain.text());
      permitted.add("localhost");
    }
    List<String> uris =
        clusterId.isSet()
            ? List.of("spiffe://" + clusterId.text() + "." + domain.text())
            : List.of();
    return new CertificateRequest(
        name, List.of(), List.of(), uris, true, List.of(), permitted, PemFiles.validity(days));
  }

  private static String number() {
    byte[] number = new byte[8];
    new SecureRandom().nextBytes(number);
    return HexFormat.of().formatHex(number);
  }
}
