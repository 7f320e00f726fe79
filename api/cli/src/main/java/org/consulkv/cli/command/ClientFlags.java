package org.consulkv.cli.command;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.cli.flag.GoValues;
import org.jspecify.annotations.Nullable;

/// The flags with the agent's address, token and certificates, which all commands share, and the
/// corresponding environment variables.
public final class ClientFlags {
  private final Flag address;
  private final Flag token;
  private final Flag tokenFile;
  private final Flag caFile;
  private final Flag caPath;
  private final Flag clientCert;
  private final Flag clientKey;
  private final Flag tlsServerName;
  private final @Nullable Flag datacenter;
  private final @Nullable Flag namespace;
  private final @Nullable Flag partition;
  private final @Nullable Flag stale;

  /// Declares the flags for a scope.
  public static ClientFlags declare(FlagSet flags, RequestScope scope) {
    return new ClientFlags(flags, scope);
  }

  private ClientFlags(FlagSet flags, RequestScope scope) {
    caFile = flags.common("ca-file", FlagKind.VALUE, CommonFlagHelp.CA_FILE);
    caPath = flags.common("ca-path", FlagKind.VALUE, CommonFlagHelp.CA_PATH);
    clientCert = flags.common("client-cert", FlagKind.VALUE, CommonFlagHelp.CLIENT_CERT);
    clientKey = flags.common("client-key", FlagKind.VALUE, CommonFlagHelp.CLIENT_KEY);
    address = flags.common("http-addr", FlagKind.VALUE, CommonFlagHelp.HTTP_ADDR);
    tlsServerName = flags.common("tls-server-name", FlagKind.VALUE, CommonFlagHelp.TLS_SERVER_NAME);
    token = flags.common("token", FlagKind.VALUE, CommonFlagHelp.TOKEN);
    tokenFile = flags.common("token-file", FlagKind.VALUE, CommonFlagHelp.TOKEN_FILE);
    if (scope == RequestScope.AGENT) {
      datacenter = null;
      namespace = null;
      partition = null;
      stale = null;
      return;
    }
    datacenter = flags.common("datacenter", FlagKind.VALUE, CommonFlagHelp.DATACENTER);
    stale = flags.common("stale", FlagKind.SWITCH, CommonFlagHelp.STALE);
    boolean multiTenant = scope == RequestScope.NAMESPACE;
    namespace =
        multiTenant ? flags.common("namespace", FlagKind.VALUE, CommonFlagHelp.NAMESPACE) : null;
    partition =
        multiTenant
            ? flags.common("partition", FlagKind.VALUE, CommonFlagHelp.PARTITION).hide()
            : null;
  }

  /// Returns the configuration. Flags take precedence over environment variables.
  ClientConfig config(Terminal terminal) {
    return new ClientConfig(
        pick(address, terminal, "CONSUL_HTTP_ADDR"),
        token(terminal),
        terminal.environment("CONSUL_HTTP_AUTH"),
        isOn(terminal, "CONSUL_HTTP_SSL", false),
        isOn(terminal, "CONSUL_HTTP_SSL_VERIFY", true),
        pick(caFile, terminal, "CONSUL_CACERT"),
        pick(caPath, terminal, "CONSUL_CAPATH"),
        pick(clientCert, terminal, "CONSUL_CLIENT_CERT"),
        pick(clientKey, terminal, "CONSUL_CLIENT_KEY"),
        pick(tlsServerName, terminal, "CONSUL_TLS_SERVER_NAME"),
        datacenter == null ? "" : datacenter.text(),
        pick(namespace, terminal, "CONSUL_NAMESPACE"),
        pick(partition, terminal, "CONSUL_PARTITION"),
        stale != null && stale.isOn());
  }

  /// A token file takes precedence over a token, and flags over the environment. Empty values and
  /// files count as not set.
  private String token(Terminal terminal) {
    String fromFlags = token(tokenFile.text(), token.text());
    return fromFlags.isEmpty()
        ? token(
            terminal.environment("CONSUL_HTTP_TOKEN_FILE"),
            terminal.environment("CONSUL_HTTP_TOKEN"))
        : fromFlags;
  }

  private static String token(String file, String value) {
    String stored = file.isEmpty() ? "" : fileText(file);
    return stored.isEmpty() ? value : stored;
  }

  /// Reads a token from a file.
  public static String fileText(String path) {
    try (InputStream file = new FileInputStream(path)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new ClientError("Error loading token file: " + InputFiles.openError(path, e));
    }
  }

  private static String pick(@Nullable Flag flag, Terminal terminal, String variable) {
    return flag != null && !flag.text().isEmpty() ? flag.text() : terminal.environment(variable);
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
