package org.consulkv.checks.definition;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.net.Ascii;

/// The fields of a definition that say what a check probes, and how. Missing fields are empty.
///
/// The API has no field for the type of a check: the type follows from which target is set. [Type]
/// declares that for each type. `docs/internals/recipes.md` shows how to add one.
///
/// @param method empty for GET
/// @param proxyHttp a URL that an HTTP check requests in place of `http`
/// @param args a program and its arguments
/// @param shell has no effect, because `args` are executed as they are
public record Probe(
    String http,
    String method,
    Map<String, List<String>> header,
    String body,
    boolean disableRedirects,
    HttpExpectations expectations,
    String proxyHttp,
    String tcp,
    boolean tcpUseTls,
    String udp,
    String grpc,
    boolean grpcUseTls,
    String h2ping,
    boolean h2pingUseTls,
    List<String> args,
    String shell,
    String dockerContainerId,
    String osService,
    Alias alias,
    Tls tls) {

  /// The types of checks, each with its kind and its target. If a definition has several targets,
  /// the first type in this list counts. The name of a constant in lower case is the API's name of
  /// the type, which is also stored, so never rename one.
  public enum Type {
    /// Mirrors the checks of a service or a node.
    ALIAS(Kind.PASSIVE, it -> it.alias().node() + it.alias().serviceId()),
    /// The gRPC health protocol, version 1, at `host:port` or `host:port/service`.
    GRPC(Kind.PERIODIC, Probe::grpc),
    /// An HTTP/2 PING to `host:port`.
    H2PING(Kind.PERIODIC, Probe::h2ping),
    /// An HTTP request, whose response is compared with the expectations.
    HTTP(Kind.PERIODIC, Probe::http),
    /// A TCP connection to `host:port`.
    TCP(Kind.PERIODIC, Probe::tcp),
    /// A UDP datagram to `host:port`, which fails if it is refused.
    UDP(Kind.PERIODIC, Probe::udp),
    /// A command in a container, with the same exit codes as a script.
    DOCKER(Kind.COMMAND, it -> it.args().isEmpty() ? "" : it.dockerContainerId()),
    /// A command: exit code 0 is passing, 1 is a warning, anything else is critical.
    SCRIPT(Kind.COMMAND, it -> it.isScript() ? it.args().toString() : ""),
    /// A service of the operating system: a systemd unit.
    OS_SERVICE(Kind.PERIODIC, Probe::osService),
    /// Waits for updates of its status. This is the type of a definition without a target.
    TTL(Kind.PASSIVE, _ -> "");

    private final String text = Ascii.lower(name());
    private final Kind kind;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Function<Probe, String> target;

    Type(Kind kind, Function<Probe, String> target) {
      this.kind = kind;
      this.target = target;
    }

    /// The API's name of the type: `http`, `os_service`, …
    public String text() {
      return text;
    }

    public Kind kind() {
      return kind;
    }
  }

  /// How the checks of a type run, which decides what their definitions need.
  public enum Kind {
    /// Receives its status, and has no prober.
    PASSIVE,
    /// Probes its target at an interval.
    PERIODIC,
    /// Also runs at an interval, but executes code that the definition chooses. An agent refuses it
    /// unless script checks are enabled.
    COMMAND
  }

  /// The target of an alias check.
  ///
  /// @param node empty for this agent's node
  /// @param serviceId empty for the checks of the node itself
  public record Alias(String node, String serviceId) {}

  /// How the certificate of a probed server is verified.
  ///
  /// @param serverName empty for the target's host
  public record Tls(String serverName, boolean skipVerify) {
    public static final Tls DEFAULT = new Tls("", false);
  }

  public Probe {
    Map<String, List<String>> copy = new LinkedHashMap<>();
    header.forEach((name, values) -> copy.put(name, List.copyOf(values)));
    header = Collections.unmodifiableMap(copy);
    args = List.copyOf(args);
  }

  /// A probe without other fields. As in the API, H2PING uses TLS by default.
  static Probe of(String tcp, String aliasService) {
    var any = new HttpExpectations(List.of(), "", "", 0);
    var alias = new Alias("", aliasService);
    Tls tls = Tls.DEFAULT;
    return new Probe(
        "", "", Map.of(), "", false, any, "", tcp, false, "", "", false, "", true, List.of(), "",
        "", "", alias, tls);
  }

  public Type type() {
    return typesWithTarget().findFirst().orElse(Type.TTL);
  }

  /// The target of its [#type], such as a URL or `host:port`; empty for a TTL check.
  public String target() {
    return type().target.apply(this);
  }

  /// Whether it has targets of several types, of which only that of [#type] is probed. A container
  /// counts even without a command.
  public boolean hasSeveralTypes() {
    boolean onlyContainer = args.isEmpty() && !dockerContainerId.isEmpty();
    return typesWithTarget().count() + (onlyContainer ? 1 : 0) > 1;
  }

  /// The URL that an HTTP check requests.
  public String url() {
    return proxyHttp.isEmpty() ? http : proxyHttp;
  }

  private Stream<Type> typesWithTarget() {
    return Stream.of(Type.values()).filter(type -> !type.target.apply(this).isEmpty());
  }

  private boolean isScript() {
    return !args.isEmpty() && dockerContainerId.isEmpty();
  }
}
