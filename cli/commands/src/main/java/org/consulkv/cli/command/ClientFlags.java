package org.consulkv.cli.command;

import java.io.IOException;
import java.util.HashMap;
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
import org.consulkv.net.Ascii;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.socket.AgentAddress;
import org.jspecify.annotations.Nullable;

/// The flags with the agent's address, token and certificates, which all commands share, and the
/// corresponding environment variables.
///
/// Threading: confined to one thread.
public final class ClientFlags {

  private final Flag contextName;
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

  /// Whether there is a token, and it is from the environment or the context.
  private boolean isTokenInherited;

  private @Nullable Context context;

  /// Declares the flags for a scope.
  public static ClientFlags declare(FlagSet flags, RequestScope scope) {
    return new ClientFlags(flags, scope);
  }

  private ClientFlags(FlagSet flags, RequestScope scope) {
    flags.section(FlagSet.COMMON);
    contextName =
        flags
            .string("context", "NAME", "Address and credentials from \"consul context list\"")
            .orVariable(Context.VARIABLE);
    address =
        flags
            .string("http-addr", "ADDRESS", "Agent: [https://]HOST:PORT or unix://PATH")
            .byDefault(ClientConfig.DEFAULT_ADDRESS)
            .orVariable(Context.ADDRESS);
    token =
        flags
            .string("token", "SECRET", "Token that authorizes the requests")
            .orVariable(Context.TOKEN);
    tokenFile =
        flags
            .string("token-file", "FILE", "File with a token; overrides -token")
            .orVariable(Context.TOKEN_FILE);
    caFile =
        flags
            .string("ca-file", "FILE", "PEM file with the CA certificates to trust for HTTPS")
            .orVariable(Context.CA_FILE);
    caPath =
        flags
            .string("ca-path", "DIR", "Directory with the CA certificates to trust for HTTPS")
            .orVariable(Context.CA_PATH);
    clientCert =
        flags
            .string("client-cert", "FILE", "Client certificate to present to the agent")
            .orVariable(Context.CLIENT_CERT);
    clientKey =
        flags
            .string("client-key", "FILE", "Private key of -client-cert")
            .orVariable(Context.CLIENT_KEY);
    tlsServerName =
        flags
            .string("tls-server-name", "NAME", "Name to expect in the agent's certificate")
            .orVariable(Context.SERVER_NAME);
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
            .orVariable(Context.NAMESPACE);
    partition =
        flags
            .when(multiTenant)
            .string("partition", "NAME", "Not available: agents refuse any partition")
            .orVariable(Context.PARTITION);
    flags.section(FlagSet.OWN);
  }

  /// Describes the environment variables that have no flag, by name.
  public static Map<String, String> otherVariables() {
    return new TreeMap<>(
        Map.of(
            Context.AUTH, "USER:PASSWORD for a proxy that requires HTTP basic authentication",
            Context.SSL, "If true, commands connect with HTTPS (default: false)",
            Context.SSL_VERIFY, "If false, commands accept any certificate (default: true)"));
  }

  /// Returns the configuration. Flags take precedence over the context, or without one, over
  /// environment variables.
  ClientConfig config(Terminal terminal) {
    context = findContext(terminal);
    return config(
        context == null ? terminal.environment() : context.applyTo(terminal.environment()));
  }

  /// Returns the configuration of a context, for flags that were not parsed.
  ClientConfig config(Context named, Terminal terminal) {
    context = named;
    return config(named.applyTo(terminal.environment()));
  }

  /// The context that [#config] has used; null for none.
  @Nullable Context context() {
    return context;
  }

  private @Nullable Context findContext(Terminal terminal) {
    if (!contextName.isSet()) {
      return address.isSet() ? null : ContextStore.current(terminal);
    } else if (contextName.text().equals(Context.NONE)) {
      return null;
    } else if (address.isSet()) {
      throw new ClientError("-context and -http-addr both name an agent. Remove one");
    }
    return ContextStore.read(terminal).get(contextName.text());
  }

  private ClientConfig config(Map<String, String> environment) {
    Token secret = token(environment);
    requireEncryption(
        environment,
        AgentAddress.parse(
            address.textOrVariable(environment), isOn(environment, Context.SSL, false)));
    return new ClientConfig(
        address.textOrVariable(environment),
        secret,
        environment.getOrDefault(Context.AUTH, ""),
        isOn(environment, Context.SSL, false),
        isOn(environment, Context.SSL_VERIFY, true),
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
  private void requireEncryption(Map<String, String> environment, AgentAddress target) {
    String intended = environment.getOrDefault(Context.ADDRESS, "").strip();
    if (isTokenInherited
        && !target.tls()
        && !target.unix()
        && (Ascii.lower(intended).startsWith("https://")
            || (isOn(environment, Context.SSL, false) && !intended.startsWith("unix://")))) {
      throw new ClientError(
          "the token of "
              + tokenSource
              + " is for the HTTPS address in CONSUL_HTTP_ADDR, and is not sent to "
              + target.peer()
              + " in plain text. Name a token for that agent with -token, or write https://");
    }
  }

  /// Refuses to send the token that [#config] has found to a second agent, unless that is safe or a
  /// flag has named the token.
  void requireTokenMayGoTo(String otherAddress, Terminal terminal) {
    if (context != null && isTokenInherited) {
      throw new ClientError(
          "the token of the "
              + context
              + " goes only to that address. Name a token for both clusters with -token-file");
    }
    requireEncryption(terminal.environment(), AgentAddress.parse(otherAddress, false));
  }

  /// Warns if the user may expect the permissions of another token than the context's.
  void warnAboutIgnoredToken(Terminal terminal) {
    if (context == null || contextName.isSet() || tokenSource.startsWith("-")) {
      return;
    }
    for (String variable : List.of(Context.TOKEN, Context.TOKEN_FILE)) {
      if (!terminal.environment(variable).isEmpty()) {
        terminal.error(
            "Warning: the " + context + " ignores " + variable + ". Use -token or -context=none");
      }
    }
  }

  /// Returns the environment for a program that the command runs. If the command does not use the
  /// selection, neither does the program, which may run for longer than the selection lasts.
  Map<String, String> childEnvironment(Terminal terminal) {
    if (context != null) {
      return context.forChild(terminal.environment());
    } else if (!contextName.isSet()
        && !(terminal.environment(Context.VARIABLE).isEmpty() && ContextStore.exists(terminal))) {
      return terminal.environment();
    }
    Map<String, String> environment = new HashMap<>(terminal.environment());
    environment.put(Context.VARIABLE, Context.NONE);
    return environment;
  }

  /// Marks the flags as unused that applied to none of a command's requests.
  void recordUse(Client.Usage usage) {
    if (!usage.anyAttempt()) {
      for (Flag flag :
          List.of(
              contextName,
              address,
              token,
              tokenFile,
              caFile,
              caPath,
              clientCert,
              clientKey,
              tlsServerName)) {
        flag.setUsed(false);
      }
    }

    datacenter.setUsed(usage.isApplied("dc"));
    stale.setUsed(usage.isApplied("stale"));
  }

  /// A token file takes precedence over a token, and flags over the environment. Empty values and
  /// files count as not set. The result follows the file that has the token, or else the first.
  private Token token(Map<String, String> environment) {
    String file = tokenFile.text();
    String secret = secret("-token-file", file, "-token", token.text());
    if (secret.isEmpty()) {
      String inherited = environment.getOrDefault(tokenFile.variable(), "");
      secret =
          secret(
              tokenFile.variable(),
              inherited,
              token.variable(),
              environment.getOrDefault(token.variable(), ""));
      file = file.isEmpty() || tokenSource.startsWith(tokenFile.variable()) ? inherited : file;
    }
    isTokenInherited = !secret.isEmpty() && !tokenSource.startsWith("-");
    return Token.inFile(file, secret);
  }

  private String secret(String fileOption, String file, String valueOption, String value) {
    String stored = file.isEmpty() ? "" : fileText(file);
    tokenSource = stored.isEmpty() ? valueOption : fileOption + "=" + file;
    return stored.isEmpty() ? value : stored;
  }

  /// Names these flags for hints. Call it after [#config], which finds the token.
  Advice.Options options() {
    if (context != null) {
      return new Advice.Options(
          "\"consul context add -replace\" for the context " + context.name(),
          "-token or -token-file",
          tokenSource.startsWith("-") ? tokenSource : "the context " + context.name(),
          "-");
    }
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

  private static boolean isOn(
      Map<String, String> environment, String variable, boolean defaultValue) {
    String value = environment.getOrDefault(variable, "");
    if (value.isEmpty()) {
      return defaultValue;
    }
    if (!GoValues.isBoolean(value)) {
      throw new ClientError("could not parse " + variable + ": " + Quoting.go(value));
    }
    return GoValues.isTrue(value);
  }
}
