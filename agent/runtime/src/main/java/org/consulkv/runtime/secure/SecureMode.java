package org.consulkv.runtime.secure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.text.Quoting;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigFlags;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigInput.FlagValue;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.source.ConfigException;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.membership.pool.KeyringFile;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.Timers;
import org.consulkv.routing.tls.ServerNames;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.server.Server;

/// Loads the configuration of an agent according to the keys `secure` and `secure_join`.
///
/// Threading: one thread at a time.
public final class SecureMode {
  private static final String DNS_INSTRUCTIONS =
      """
          DNS needs a token in acl.tokens.dns. To create one:
              consul acl token create -templated-policy=builtin/dns
      """;

  private final ConfigInput input;
  private final CompletableFuture<Void> tokensCreated = new CompletableFuture<>();
  private boolean runsUnprotected;

  /// @param flags all flags of `consul agent`
  public SecureMode(List<FlagValue> flags) {
    input = ConfigFlags.input(flags);
  }

  /// Validates a configuration without reading or creating secrets.
  ///
  /// @throws ConfigException if an agent would refuse it
  public static LoadedConfig check(ConfigInput input) {
    ConfigLoader sources = ConfigLoader.read(input);
    if (!sources.secure().enabled()) {
      return sources.checkOver("");
    }
    LoadedConfig loaded = sources.checkOver(SecureSettings.withoutSecrets());
    SecureSettings.requireProtections(loaded.config());
    return loaded;
  }

  /// Creates the secrets of a new cluster before any of its agents starts.
  ///
  /// @param datacenter empty to leave it to the agents' configuration
  /// @return the new files
  /// @throws IOException also if one of them exists; then nothing is written
  public static List<Path> createJoinFiles(Path directory, String datacenter) throws IOException {
    try {
      return new SecureFiles(directory).createJoinFiles(SecureSettings.ofNewCluster(datacenter));
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create the certificate authority: " + e.getMessage(), e);
    }
  }

  /// Loads the configuration at start-up or for a reload. With `secure`, creates the files that are
  /// missing and updates the join files.
  ///
  /// @throws ConfigException if the configuration or a file cannot be used
  public LoadedConfig load() {
    return load(Runnable::run);
  }

  /// @param logging may defer log messages until the agent's log has started
  public LoadedConfig load(Executor logging) {
    ConfigLoader sources = ConfigLoader.read(input);
    if (!sources.secure().enabled()) {
      return loadUnprotected(sources);
    }
    if (input.dev()) {
      throw new ConfigException(
          "-secure cannot be used with -dev, because it needs a data directory");
    }
    if (runsUnprotected) {
      throw new ConfigException("a reload cannot enable secure: it needs a new data directory");
    }
    try {
      return loadSecure(sources, logging);
    } catch (IOException e) {
      throw new ConfigException("-secure: " + FileErrors.describe(e));
    } catch (GeneralSecurityException | AgentException e) {
      throw new ConfigException("-secure: " + e.getMessage());
    }
  }

  private LoadedConfig loadUnprotected(ConfigLoader sources) {
    LoadedConfig loaded = sources.loadOver("");
    Optional<Path> data = loaded.config().process().dataDir();
    if (data.isPresent() && SecureFiles.in(data.get()).has(SecureFiles.CLUSTER)) {
      throw new ConfigException(
          "data directory \""
              + data.get()
              + "\" was created with -secure; add this flag or secure = true, or the data would be"
              + " unprotected");
    }
    runsUnprotected = true;
    return loaded;
  }

  private static LoadedConfig loadSecure(ConfigLoader sources, Executor logging)
      throws IOException, GeneralSecurityException {
    // The first pass finds the data directory and the role.
    AgentConfig given = sources.loadOver(SecureSettings.withoutSecrets()).config();
    Path data = given.process().dataDir().orElseThrow();
    SecureFiles files = SecureFiles.in(data);
    if (!files.has(SecureFiles.CLUSTER)) {
      try (DataDirectory locked = DataDirectory.open(data)) {
        initialize(given, locked, files);
      }
    }
    files.repair(logging);
    Optional<String> keyInUse = KeyringFile.primaryKey(given.gossip().encrypt(), data, logging);
    if (keyInUse.isPresent()) {
      files.write(SecureFiles.GOSSIP_KEY, keyInUse.get());
    }
    LoadedConfig loaded = sources.loadOver(SecureSettings.of(files, given.role().server()));
    AgentConfig config = loaded.config();
    SecureSettings.requireProtections(config);
    if (config.role().server()) {
      files.certify(config);
      files.write(SecureFiles.GOSSIP_KEY, keyInUse.orElse(config.gossip().encrypt().key()));
      files.writeJoinFile(true, SecureSettings.ofJoiningAgent(config, true));
      files.writeJoinFile(false, SecureSettings.ofJoiningAgent(config, false));
      files.write(SecureFiles.CLI, environment(config, files));
    }
    files.mirror(logging);

    return loaded;
  }

  private static void initialize(AgentConfig config, DataDirectory data, SecureFiles files)
      throws IOException, GeneralSecurityException {
    if (Files.exists(data.raft()) || Files.exists(data.path().resolve("serf"))) {
      throw new ConfigException(
          "-secure needs a new data directory, but \""
              + data.path()
              + "\" was used without it; docs/guides/security.md describes how to secure an"
              + " existing cluster");
    }
    Optional<Path> joinFile = config.secure().joinFile();
    if (joinFile.isPresent()) {
      if (Files.notExists(joinFile.get())) {
        throw new ConfigException(
            "the data directory has no secrets yet, and the join file \""
                + joinFile.get()
                + "\" does not exist; copy it from \"consul secure init\" or from the directory"
                + " \"secure\" in the data directory of a server");
      }
      files.importJoinFile(joinFile.get(), config.role().server());
    } else if (config.role().server()) {
      files.create(SecureSettings.ofFirstServer(config));
    } else {
      throw new ConfigException(
          "-secure needs -server to create a cluster, or -secure-join=FILE (the key secure_join) to"
              + " join one");
    }
  }

  /// Variables for the command line. They name the file of the token and contain no secret.
  private static String environment(AgentConfig config, SecureFiles files) {
    String address =
        Stream.concat(
                config.addresses().https().stream().map(one -> url("https", one)),
                config.addresses().http().stream().map(one -> url("http", one)))
            .findFirst()
            .orElse("");
    return export("CONSUL_HTTP_ADDR", address)
        + export("CONSUL_CACERT", files.path(SecureFiles.CA))
        + export("CONSUL_TLS_SERVER_NAME", ServerNames.of(config.node()))
        + (files.has(SecureFiles.MANAGEMENT_TOKEN)
            ? export("CONSUL_HTTP_TOKEN_FILE", files.path(SecureFiles.MANAGEMENT_TOKEN))
            : "");
  }

  private static String url(String scheme, ListenAddress address) {
    return switch (address) {
      case ListenAddress.Unix unix -> "unix://" + unix.path();
      case ListenAddress.Tcp tcp ->
          scheme
              + "://"
              + AddressFormat.hostPort(
                  List.of("0.0.0.0", "::").contains(tcp.host()) ? "localhost" : tcp.host(),
                  tcp.port());
    };
  }

  private static String export(String name, Object value) {
    return "export " + name + "=" + Quoting.shell(value.toString()) + "\n";
  }

  /// The paths and commands that the operator needs next; empty without `-secure`.
  public String instructions(AgentConfig config) {
    if (!config.secure().enabled()) {
      return "";
    }
    SecureFiles files = SecureFiles.in(config.process().dataDir().orElseThrow());
    String summary =
        "==> ACLs, TLS and gossip encryption are enabled. The secrets are in "
            + files.directory()
            + "\n"
            + (config.acl().tokens().dns().isEmpty() && !config.addresses().dns().isEmpty()
                ? DNS_INSTRUCTIONS
                : "");
    if (!config.role().server()) {
      return summary;
    }
    return summary
        + String.format(
            Locale.ROOT,
            """
                To use the command line on this machine, as the agent's user:
                    . %s && consul members
                To add a server, copy %s to its machine and run:
                    consul agent -server -data-dir=DIR -secure-join=join-server.json
                To add a client agent, copy %s to its machine and run:
                    consul agent -data-dir=DIR -secure-join=join-client.json
                Both files contain secrets. Delete the copies after the first start.
            """,
            Quoting.shell(files.path(SecureFiles.CLI).toString()),
            files.path(SecureFiles.JOIN_SERVER),
            files.path(SecureFiles.JOIN_CLIENT));
  }

  /// Completes when [#createTokens] has nothing more to do.
  public CompletionStage<Void> tokensCreated() {
    return tokensCreated.minimalCompletionStage();
  }

  /// Starts to create the tokens of a new cluster. Must be called before the API accepts requests.
  ///
  /// @throws AgentException if the file of a token cannot be read
  public void createTokens(RunningAgent agent, Timers timers) {
    if (!agent.config().secure().enabled() || agent.server().isEmpty()) {
      tokensCreated.complete(null);
      return;
    }
    SecureFiles files = SecureFiles.in(agent.config().process().dataDir().orElseThrow());
    Server server = agent.server().get();
    if (!files.has(SecureFiles.MANAGEMENT_TOKEN)) {
      // The random secret is discarded, so this server refuses every ACL bootstrap request.
      InitialTokens.reserveBootstrap(server, UUID.randomUUID().toString());
      tokensCreated.complete(null);
      return;
    }
    try {
      new InitialTokens(
              server,
              timers,
              files.read(SecureFiles.MANAGEMENT_TOKEN),
              files.agentToken(true),
              files.agentToken(false),
              () -> tokensCreated.complete(null))
          .start();
    } catch (IOException e) {
      throw new AgentException("-secure: " + FileErrors.describe(e), e);
    }
  }
}
