package org.consulkv.cli.command;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.json.JsonObject;

/// Says why a request failed and what to do next, for all commands.
///
/// A command only prints the text of a [ClientError], at its end or before a retry, and the hints
/// follow. A failure that it handles silently gets none. A response is explained by its
/// [FailureKind], and a missing one by the error of the network or of TLS.
public record Advice(Client client, Options options) {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);
  private static final String DOCTOR = "Run \"consul doctor\" to find the cause.";

  private static final Map<String, String> OTHER_PORTS =
      Map.of(
          "8300",
          "Raft and RPC",
          "8301",
          "gossip",
          "8302",
          "gossip between datacenters",
          "8502",
          "gRPC",
          "8600",
          "DNS");

  /// The options and variables that configure a client, as the hints name them.
  ///
  /// @param address those that set the address
  /// @param token those that pass a token
  /// @param tokenSource the one that has passed the token, if there is a token
  /// @param tlsPrefix the text before `ca-file` and the other options of TLS
  public record Options(String address, String token, String tokenSource, String tlsPrefix) {}

  /// Explains the failures of this client, and of those derived from it, when they are printed.
  /// Also explains results that a health threshold has changed.
  ///
  /// @param nextSteps returns the command's hints for a request that was rejected for its content
  public static void install(
      Client client,
      Options options,
      Terminal terminal,
      Function<ClientError, List<String>> nextSteps) {
    var advice = new Advice(client, options);
    client.usage().waitOutRefusals(terminal.err());
    client
        .usage()
        .onFailure(
            failure -> terminal.hintAfter(failure.text(), () -> advice.on(failure, nextSteps)));
    client
        .usage()
        .onBelowThreshold(() ->
            terminal.hint(
                "Too few checks pass (health threshold), so the result includes failing entries."
                    + " \"consul health\" shows why."));
  }

  /// Returns the hints for lists from which access control has removed results, if there are any.
  static List<String> onHiddenResults(Client client, Options options) {
    if (!client.usage().hasHiddenResults()) {
      return List.of();
    }
    return List.of(
        client.hasToken()
            ? "ACLs hide results that the token from " + options.tokenSource() + " may not read."
            : "ACLs are enabled and hide results that need a token. No token was given.",
        new Advice(client, options).passToken());
  }

  private List<String> on(ClientError failure, Function<ClientError, List<String>> nextSteps) {
    String port = client.address().substring(client.address().lastIndexOf(':') + 1);
    if (client.address().matches("[1-9][0-9]{1,4}:(80|443)")) {
      return List.of(
          "A number alone is read as a host. Use HOST:PORT, such as 127.0.0.1:8500, in "
              + options.address()
              + ".");
    } else if (failure.status() == ClientError.NO_RESPONSE && OTHER_PORTS.containsKey(port)) {
      return List.of(
          "By default, port "
              + port
              + " is for "
              + OTHER_PORTS.get(port)
              + ", and not for commands.",
          "The HTTP API has port 8500 by default. Set that in " + options.address() + ".");
    } else if (failure.status() == ClientError.NO_RESPONSE) {
      return onNoResponse(failure);
    } else if (failure.status() == 403) {
      return onDenial(failure);
    } else if (failure.status() == 301) {
      return List.of("The name must not contain //, or a part that is . or ..");
    } else if (failure.status() == 413 && failure.path().matches("/v1/(kv/.*|txn)")) {
      return List.of(
          "Send less, or raise limits.kv_max_value_size"
              + (failure.path().equals("/v1/txn") ? " and limits.txn_max_req_len" : "")
              + " on the agents.");
    }
    return switch (failure.kind()) {
      case TLS_REQUIRED -> List.of("The agent expects TLS at this address.", useTls());
      case MISDIRECTED ->
          List.of(
              "Name the agent with -node=NAME, as \"consul members\" lists it, or give its own"
                  + " address in "
                  + options.address()
                  + "."
                  + (failure.path().contains("/service/") ? " Or use -agentless." : ""));
      case ACL_DISABLED ->
          List.of("ACLs are disabled. Set acl.enabled on all agents, and restart them.");
      case NO_LEADER ->
          List.of(
              "The servers have no leader: a majority of them must run and reach each other. Until"
                  + " then, -stale reads what a server has.",
              DOCTOR);
      case NO_SERVER ->
          client.namesDatacenter()
              ? List.of("The agent cannot reach a server in that datacenter.", knownDatacenters())
              : List.of(
                  "The servers are down, or the agent has not joined them (\"consul join"
                      + " ADDRESS\").",
                  DOCTOR);
      case TOO_MANY_REQUESTS ->
          List.of(
              "This caller has exceeded its share or a limit. Send fewer requests at once, or try"
                  + " again later.");
      case OVERLOADED, UNREACHABLE, UNKNOWN_OUTCOME ->
          List.of("The cluster could not complete the request.", DOCTOR);
      default -> nextSteps.apply(failure);
    };
  }

  private List<String> onNoResponse(ClientError failure) {
    NetworkFault fault = failure.fault();
    if (fault == NetworkFault.PROXY) {
      return List.of("The proxy did not connect. Check HTTP_PROXY, HTTPS_PROXY and NO_PROXY.");
    } else if (fault == NetworkFault.PERMISSION_DENIED) {
      return List.of(
          "This user may not connect to " + client.address() + ". Check its owner and mode.");
    } else if (fault == NetworkFault.UNREACHABLE && client.address().endsWith(":80")) {
      return List.of(
          "No agent answers at " + client.address() + ".",
          "If the address has no port, add one. The HTTP API has port 8500 by default.");
    } else if (fault == NetworkFault.UNREACHABLE) {
      return List.of(
          "No agent answers at " + client.address() + ".",
          "Start one (\"consul agent -dev\" for a trial), or set its address with "
              + options.address()
              + ".");
    } else if (fault == NetworkFault.CERTIFICATE_NAME) {
      return List.of(
          "The agent's certificate lacks this name or address. Pass one that it has with "
              + tlsOption("tls-server-name")
              + ".",
          "For a load balancer in front of servers with -secure, add its name to secure_dns_san"
              + " or its address to secure_ip_san on each server, and reload them.");
    } else if (fault == NetworkFault.CERTIFICATE_UNTRUSTED
        || fault == NetworkFault.CERTIFICATE_EXPIRED) {
      return List.of(
          "Pass the agent's CA certificate with "
              + tlsOption("ca-file")
              + ", and a name in it with "
              + tlsOption("tls-server-name")
              + ".");
    } else if (says(failure, "unrecognized SSL message", "plaintext connection")) {
      return List.of(
          "The agent does not speak TLS at this address.",
          "Use its HTTPS port, or http://" + client.address() + " without CONSUL_HTTP_SSL.");
    }
    return List.of(
        "No valid response came from "
            + client.address()
            + ". Check that it is the HTTP API of a running agent (port 8500 by default), and not"
            + " its port for Raft or gossip.",
        client.usesTls()
            ? "Check "
                + tlsOption("ca-file")
                + "; an agent that verifies clients also needs "
                + tlsOption("client-cert")
                + " and "
                + tlsOption("client-key")
                + "."
            : "It may expect TLS. " + useTls());
  }

  private List<String> onDenial(ClientError failure) {
    if (failure.path().equals("/v1/acl/login") || failure.path().startsWith("/v1/acl/oidc/")) {
      return List.of(
          "A login needs an auth method that accepts the identity, and a binding rule that matches"
              + " it.",
          "Check them with \"consul acl auth-method list\" and \"consul acl binding-rule list\".");
    } else if (failure.kind() == FailureKind.CONFLICT) {
      return List.of("The first token exists already. Use it with \"consul acl token create\".");
    } else if (failure.kind() == FailureKind.UNKNOWN_TOKEN) {
      return List.of(
          (client.hasToken() ? tokenName() : "No token was given, and the agent's default token")
              + " is unknown: it is mistyped, expired or deleted, or not a SecretID.",
          passToken());
    } else if (failure.kind() == FailureKind.UNVERIFIED_TOKEN) {
      return List.of("The token may be valid, but the servers are down or have no leader.", DOCTOR);
    } else if (failure.kind() == FailureKind.BEFORE_ACCESS) {
      return List.of("\"consul kv history\" lists the versions that you may read.");
    } else if (failure.kind() != FailureKind.FORBIDDEN) {
      return List.of("The agent or a proxy blocks this request. Check the agent's http_config.");
    } else if (!client.hasToken()) {
      return List.of("No token was given.", passToken());
    } else if (failure.path().equals("/v1/acl/logout")) {
      return List.of(tokenName() + " is not from a login. Use \"consul acl token delete\".");
    }
    return List.of(
        tokenName() + " may not do this; \"consul acl token read -self\" shows its policies.",
        passToken());
  }

  private String tokenName() {
    return "The token from " + options.tokenSource();
  }

  private String passToken() {
    return "Pass " + (client.hasToken() ? "another" : "a") + " token with " + options.token() + ".";
  }

  private String useTls() {
    return "Use https://"
        + client.address()
        + " in "
        + options.address()
        + ", and pass the agent's CA certificate with "
        + tlsOption("ca-file")
        + ".";
  }

  private String tlsOption(String name) {
    return options.tlsPrefix() + name;
  }

  private String knownDatacenters() {
    Object names;
    try {
      names = client.withTimeout(LOOKUP_TIMEOUT).get("/v1/catalog/datacenters").sendOk().json();
    } catch (ClientError e) {
      return "The datacenters cannot be listed: " + e.text() + ". " + DOCTOR;
    }
    if (!(names instanceof List<?> known)) {
      return DOCTOR;
    }
    return "Known datacenters: "
        + Quoting.printable(String.join(", ", known.stream().map(JsonObject::textOf).toList()))
        + ". Choose one with -datacenter, or run \"consul doctor\".";
  }

  /// Only for texts of the JDK.
  private static boolean says(ClientError failure, String... phrases) {
    return Stream.of(phrases).anyMatch(failure.reason()::contains);
  }
}
