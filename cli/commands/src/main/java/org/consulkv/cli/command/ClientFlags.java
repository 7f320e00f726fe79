package org.consulkv.cli.command;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.cli.flag.GoValues;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.socket.AgentAddress;

/// The flags with the agent's address, token and certificates, which all commands share, and the
/// corresponding environment variables.
///
/// Threading: confined to one thread.
public final class ClientFlags {
  private static final String AUTH = "CONSUL_HTTP_AUTH";
  private static final String SSL = "CONSUL_HTTP_SSL";
  private static final String SSL_VERIFY = "CONSUL_HTTP_SSL_VERIFY";
  private static final String NAMESPACE = "CONSUL_NAMESPACE";
  private static final String PARTITION = "CONSUL_PARTITION";

  private final Flag address;
  private final Flag token;
  private final Flag tokenFile;
  private final Flag caFile;
  private final Flag caPath;
  private final Flag clientCert;
  private final Flag clientKey;
  private final Flag tlsServerName;
  private final Flag datacenter;
  private final Flag namespace;
  private final Flag partition;
  private final Flag stale;
  private String tokenSource = "";

  /// Declares the flags for a scope.
  public static ClientFlags declare(FlagSet flags, RequestScope scope) {
    return new ClientFlags(flags, scope);
  }

  private ClientFlags(FlagSet flags, RequestScope scope) {
    flags.section(FlagSet.COMMON);
    address =
        flags
            .string("http-addr", "ADDRESS", "Agent: [https://]HOST:PORT or unix://PATH")
            .byDefault(ClientConfig.DEFAULT_ADDRESS)
            .orVariable("CONSUL_HTTP_ADDR");
    token =
        flags
            .string("token", "SECRET", "Token that authorizes the requests")
            .orVariable("CONSUL_HTTP_TOKEN");
    tokenFile =
        flags
            .string("token-file", "FILE", "File with a token; overrides -token")
            .orVariable("CONSUL_HTTP_TOKEN_FILE");
    caFile =
        flags
            .string("ca-file", "FILE", "PEM file with the CA certificates to trust for HTTPS")
            .orVariable("CONSUL_CACERT");
    caPath =
        flags
            .string("ca-path", "DIR", "Directory with the CA certificates to trust for HTTPS")
            .orVariable("CONSUL_CAPATH");
    clientCert =
        flags
            .string("client-cert", "FILE", "Client certificate to present to the agent")
            .orVariable("CONSUL_CLIENT_CERT");
    clientKey =
        flags
            .string("client-key", "FILE", "Private key of -client-cert")
            .orVariable("CONSUL_CLIENT_KEY");
    tlsServerName =
        flags
            .string("tls-server-name", "NAME", "Name to expect in the agent's certificate")
            .orVariable("CONSUL_TLS_SERVER_NAME");
    boolean servers = scope != RequestScope.AGENT;
    datacenter =
        flags
            .when(servers)
            .string(
                "datacenter", "NAME", "Sends the requests to this datacenter, not the agent's own");
    stale =
        flags
            .when(servers)
            .toggle("stale", "Allows stale reads from any server; no effect on writes");
    boolean multiTenant = scope == RequestScope.NAMESPACE;
    namespace =
        flags
            .when(multiTenant)
            .string("namespace", "NAME", "Not available: agents refuse any namespace")
            .orVariable(NAMESPACE);
    partition =
        flags
            .when(multiTenant)
            .string("partition", "NAME", "Not available: agents refuse any partition")
            .orVariable(PARTITION);
    flags.section(FlagSet.OWN);
  }

  /// Describes the environment variables that have no flag, by name.
  public static Map<String, String> otherVariables() {
    return new TreeMap<>(
        Map.of(
            AUTH, "USER:PASSWORD for a proxy that requires HTTP basic authentication",
            SSL, "If true, commands connect with HTTPS (default: false)",
            SSL_VERIFY, "If false, commands accept any certificate (default: true)"));
  }

  /// Returns the configuration. Flags take precedence over environment variables.
  ClientConfig config(Terminal terminal) {
    Map<String, String> environment = terminal.environment();
    Token secret = token(terminal);
    requireEncryption(terminal, secret);
    return new ClientConfig(
        address.textOrVariable(environment),
        secret,
        terminal.environment(AUTH),
        isOn(terminal, SSL, false),
        isOn(terminal, SSL_VERIFY, true),
        caFile.textOrVariable(environment),
        caPath.textOrVariable(environment),
        clientCert.textOrVariable(environment),
        clientKey.textOrVariable(environment),
        tlsServerName.textOrVariable(environment),
        datacenter.text(),
        namespace.textOrVariable(environment),
        partition.textOrVariable(environment),
        stale.isOn(),
        environment);
  }

  /// Refuses to send a token in plain text that the environment names beside an HTTPS address.
  private void requireEncryption(Terminal terminal, Token secret) {
    if (!tokenSource.startsWith(token.variable())
        || !terminal.environment(address.variable()).startsWith("https://")
        || secret.secret().isEmpty()) {
      return;
    }
    AgentAddress target =
        AgentAddress.parse(
            address.textOrVariable(terminal.environment()), isOn(terminal, SSL, false));
    if (!target.tls() && !target.unix()) {
      throw new ClientError(
          "the token of "
              + tokenSource
              + " is for the HTTPS address in CONSUL_HTTP_ADDR, and is not sent to "
              + target.peer()
              + " in plain text. Name a token for that agent with -token, or write https://");
    }
  }

  /// Marks the flags as unused that applied to none of a command's requests.
  void recordUse(Client.Usage usage) {
    if (!usage.anyAttempt()) {
      for (Flag flag :
          List.of(
              address, token, tokenFile, caFile, caPath, clientCert, clientKey, tlsServerName)) {
        flag.setUsed(false);
      }
    }

    datacenter.setUsed(usage.isApplied("dc"));
    stale.setUsed(usage.isApplied("stale"));
  }

  /// A token file takes precedence over a token, and flags over the environment. Empty values and
  /// files count as not set. The result follows the file that has the token, or else the first.
  private Token token(Terminal terminal) {
    String file = tokenFile.text();
    String secret = secret("-token-file", file, "-token", token.text());
    if (secret.isEmpty()) {
      String inherited = terminal.environment(tokenFile.variable());
      secret =
          secret(
              tokenFile.variable(),
              inherited,
              token.variable(),
              terminal.environment(token.variable()));
      file = file.isEmpty() || tokenSource.startsWith(tokenFile.variable()) ? inherited : file;
    }
    return Token.inFile(file, secret);
  }

  private String secret(String fileOption, String file, String valueOption, String value) {
    String stored = file.isEmpty() ? "" : fileText(file);
    tokenSource = stored.isEmpty() ? valueOption : fileOption + "=" + file;
    return stored.isEmpty() ? value : stored;
  }

  /// Names these flags for hints. Call it after [#config], which finds the token.
  Advice.Options options() {
    return new Advice.Options(
        "-http-addr or CONSUL_HTTP_ADDR",
        "-token, -token-file or CONSUL_HTTP_TOKEN",
        tokenSource,
        "-");
  }

  /// Reads a token from a file.
  public static String fileText(String path) {
    try {
      return Token.read(path);
    } catch (IOException e) {
      throw new ClientError("Error loading token file: " + InputFiles.openError(path, e));
    }
  }

  private static boolean isOn(Terminal terminal, String variable, boolean defaultValue) {
    String value = terminal.environment(variable);
    if (value.isEmpty()) {
      return defaultValue;
    }
    if (!GoValues.isBoolean(value)) {
      throw new ClientError("could not parse " + variable + ": " + Quoting.go(value));
    }
    return GoValues.isTrue(value);
  }
}
