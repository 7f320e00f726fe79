package org.consulkv.routing.acl;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.AclConfig;
import org.consulkv.config.security.AclTokensConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.MirroredFile;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.net.Ascii;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// The secrets of the agent's own tokens: from the configuration, unless they are replaced through
/// the API. With `acl.enable_token_persistence`, replacements are saved in a file that only the
/// agent's user can read, and take precedence after a restart.
///
/// Whatever an agent does by itself needs one of them, even if it has a certificate. Otherwise any
/// agent could write any service.
///
/// Threading: thread-safe. Setting a token blocks.
public final class AgentTokens {
  public static final String FILE = "acl-tokens.json";

  /// For agents without access control.
  public static final AgentTokens DISABLED = new AgentTokens(AclConfig.DEFAULT, Optional.empty());

  /// The purpose of a token.
  public enum Kind {
    /// Requests without a token.
    DEFAULT,
    /// The agent's own calls.
    AGENT,
    /// Accepted by this agent without asking the servers.
    AGENT_RECOVERY,
    /// Replication from the primary datacenter.
    REPLICATION,
    /// Services and checks of configuration files.
    CONFIG_FILE_SERVICE_REGISTRATION,
    DNS;

    /// Returns the kind with this current or deprecated name in the API.
    public static Optional<Kind> parse(String name) {
      return switch (name) {
        case "default", "acl_token" -> Optional.of(DEFAULT);
        case "agent", "acl_agent_token" -> Optional.of(AGENT);
        case "agent_recovery", "recovery", "agent_master", "acl_agent_master_token" ->
            Optional.of(AGENT_RECOVERY);
        case "replication", "acl_replication_token" -> Optional.of(REPLICATION);
        case "config_file_service_registration" -> Optional.of(CONFIG_FILE_SERVICE_REGISTRATION);
        case "dns" -> Optional.of(DNS);
        default -> Optional.empty();
      };
    }

    private String word() {
      return Ascii.lower(name());
    }
  }

  /// The token that a server has issued for a join token. It is kept only in memory.
  ///
  /// @param secret empty for none
  private record NodeToken(String joinSecret, String secret) {
    @Override
    public String toString() {
      return "NodeToken[]";
    }
  }

  private final boolean enabled;
  private final Optional<Path> file;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<Kind, String> persisted = new EnumMap<>(Kind.class);
  private final List<Runnable> exchangers = new CopyOnWriteArrayList<>();
  private volatile NodeToken nodeToken = new NodeToken("", "");
  private Map<Kind, String> configured;
  private volatile Map<Kind, String> secrets;

  /// @param file where to save tokens that are set through the API; empty to save none
  /// @throws AgentException if the file cannot be read
  public AgentTokens(AclConfig config, Optional<Path> file) {
    enabled = config.enabled();
    this.file = file;
    configured = byKind(config.tokens());
    Map<Kind, String> all = new EnumMap<>(configured);
    file.ifPresent(this::read);
    all.putAll(persisted);
    secrets = all;
  }

  private static Map<Kind, String> byKind(AclTokensConfig tokens) {
    Map<Kind, String> all = new EnumMap<>(Kind.class);
    all.put(Kind.DEFAULT, tokens.standard());
    all.put(Kind.AGENT, tokens.agent());
    all.put(Kind.AGENT_RECOVERY, tokens.agentRecovery());
    all.put(Kind.CONFIG_FILE_SERVICE_REGISTRATION, tokens.configFileRegistration());
    all.put(Kind.DNS, tokens.dns());
    all.put(Kind.REPLICATION, tokens.replication());
    return all;
  }

  /// Applies the tokens that have changed in the configuration. Saved tokens take precedence, as
  /// they do after a restart.
  public void reload(AclTokensConfig tokens) {
    if (replaceConfigured(byKind(tokens))) {
      listeners.forEach(Runnable::run);
    }
  }

  private synchronized boolean replaceConfigured(Map<Kind, String> newer) {
    Map<Kind, String> all = new EnumMap<>(secrets);
    newer.forEach((kind, secret) -> {
      boolean saved = file.isPresent() && persisted.containsKey(kind);
      if (!saved && !secret.equals(configured.get(kind))) {
        all.put(kind, secret);
      }
    });
    boolean changed = !all.equals(secrets);
    configured = newer;
    secrets = all;
    return changed;
  }

  /// Creates the tokens of an agent, which are saved in its data directory if that is configured.
  ///
  /// @throws AgentException if the file cannot be read
  public static AgentTokens of(AgentConfig config) {
    return new AgentTokens(
        config.acl(),
        config
            .process()
            .dataDir()
            .filter(_ -> config.acl().tokenPersistence())
            .map(directory -> directory.resolve(FILE)));
  }

  private void read(Path from) {
    try {
      MirroredFile.secret(from).read(AgentTokens::parse).ifPresent(persisted::putAll);
    } catch (IOException e) {
      throw new AgentException("cannot read the tokens in " + from + ": " + e.getMessage(), e);
    }
  }

  private static Map<Kind, String> parse(String text) throws IOException {
    Map<Kind, String> tokens = new EnumMap<>(Kind.class);
    try {
      for (SyntaxNode.Field field : JsonSyntaxParser.parse(text).entries()) {
        if (!(field.value() instanceof SyntaxNode.Text(var secret, _))) {
          throw new IOException(field.name() + " is not a text");
        }
        Kind.parse(field.name()).ifPresent(kind -> tokens.put(kind, secret));
      }
    } catch (SyntaxException e) {
      throw new IOException(e.getMessage(), e);
    }
    return tokens;
  }

  /// The secret; empty if there is none, and while access control is disabled.
  public String secret(Kind kind) {
    return enabled ? secrets.getOrDefault(kind, "") : "";
  }

  /// The token for the agent's own calls: [#configuredAgent], or the node's token for it.
  public String agent() {
    String secret = configuredAgent();
    NodeToken issued = nodeToken;
    return !issued.secret().isEmpty() && issued.joinSecret().equals(secret)
        ? issued.secret()
        : secret;
  }

  /// `agent`, else `default`.
  public String configuredAgent() {
    return first(Kind.AGENT, Kind.DEFAULT);
  }

  /// Uses the node's token for as long as [#configuredAgent] is this join token.
  ///
  /// @param secret empty if the server has issued none
  public void useNodeToken(String joinSecret, String secret) {
    String before = agent();
    nodeToken = new NodeToken(joinSecret, secret);
    if (!agent().equals(before)) {
      listeners.forEach(Runnable::run);
    }
  }

  /// Runs the action when the servers have refused the node's token, as after a restore.
  public void onRefusedNodeToken(Runnable action) {
    exchangers.add(action);
  }

  /// Runs the action when [#configuredAgent] was replaced. The new one may be a join token, also if
  /// the old one was not.
  public void onReplacedAgentToken(Runnable action) {
    var last = new AtomicReference<>(configuredAgent());
    onChange(() -> {
      String secret = configuredAgent();
      if (!last.getAndSet(secret).equals(secret)) {
        action.run();
      }
    });
  }

  /// Reports that the servers have refused [#agent].
  public void agentRefused() {
    if (!nodeToken.secret().isEmpty()) {
      exchangers.forEach(Runnable::run);
    }
  }

  /// The token for DNS queries: `dns`, else `default`.
  public String dns() {
    return first(Kind.DNS, Kind.DEFAULT);
  }

  /// The token for registering a service or check in the catalog: its own, else `default`. For
  /// configuration files, `config_file_service_registration` precedes `default`, and `agent` is the
  /// last choice. A caller of the API never gets the permissions of `agent`.
  ///
  /// @param own the token that it was registered with; may be empty
  /// @param fromFile whether a configuration file defines it
  public String registration(String own, boolean fromFile) {
    if (!enabled || !own.isEmpty()) {
      return enabled ? own : "";
    }
    if (!fromFile) {
      return secret(Kind.DEFAULT);
    }
    String secret = first(Kind.CONFIG_FILE_SERVICE_REGISTRATION, Kind.DEFAULT);
    return secret.isEmpty() ? agent() : secret;
  }

  private String first(Kind... kinds) {
    for (Kind kind : kinds) {
      String secret = secret(kind);
      if (!secret.isEmpty()) {
        return secret;
      }
    }
    return "";
  }

  /// Runs the action after each change of a token.
  public void onChange(Runnable action) {
    listeners.add(action);
  }

  /// Replaces a token.
  ///
  /// @throws AgentException if it cannot be saved; nothing changes then
  public void set(Kind kind, String secret) {
    replace(kind, secret);
    listeners.forEach(Runnable::run);
  }

  private synchronized void replace(Kind kind, String secret) {
    Map<Kind, String> kept = new EnumMap<>(Kind.class);
    kept.putAll(persisted);
    kept.put(kind, secret);
    file.ifPresent(to -> write(to, kept));
    persisted.put(kind, secret);
    Map<Kind, String> all = new EnumMap<>(secrets);
    all.put(kind, secret);
    secrets = all;
  }

  private static void write(Path to, Map<Kind, String> tokens) {
    StringWriter text = new StringWriter();
    try {
      try (JsonGenerator json =
          new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
        json.writeStartObject();
        for (Map.Entry<Kind, String> token : tokens.entrySet()) {
          json.writeStringProperty(token.getKey().word(), token.getValue());
        }
        json.writeEndObject();
      }
      MirroredFile.secret(to).write(text.toString());
    } catch (IOException e) {
      throw new AgentException("cannot write the tokens to " + to + ": " + e.getMessage(), e);
    }
  }
}
