package org.consulkv.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.SourceSettings;
import org.consulkv.config.source.ConfigException;
import org.consulkv.environment.AgentException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reloads the configuration: either all components apply the new one, or none.
///
/// First every component prepares, which reads files and may fail. Then all switch, which cannot
/// fail. Open connections keep their TLS settings, because closing them would cut off every agent
/// at each renewal of a certificate.
///
/// Threading: thread-safe, except that only one thread at a time may call [#reload].
final class ConfigReload {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final SourceSettings started;
  private final Supplier<LoadedConfig> reader;
  private final LocalServices local;
  private final Predicate<String> hasGossipKey;
  private final List<Function<AgentConfig, Runnable>> preparations = new CopyOnWriteArrayList<>();

  /// The sources of the last reload that succeeded.
  private volatile SourceSettings accepted;

  /// @param hasGossipKey whether the agent's keyring has a key, in Base64
  ConfigReload(
      SourceSettings started,
      Supplier<LoadedConfig> reader,
      LocalServices local,
      Predicate<String> hasGossipKey) {
    this.hasGossipKey = hasGossipKey;
    this.started = started;
    accepted = started;
    this.reader = reader;
    this.local = local;
  }

  /// @param preparation checks the new configuration and reads the files that it names, or throws
  ///   an [AgentException]; the returned action applies the configuration and cannot fail
  void add(Function<AgentConfig, Runnable> preparation) {
    preparations.add(preparation);
  }

  /// @param automatic whether a changed file caused it, and not an operator
  /// @return the configuration in effect
  /// @throws AgentException if the new configuration cannot be applied; nothing changes then
  LoadedConfig reload(LoadedConfig current, boolean automatic) {
    try {
      LoadedConfig loaded = reader.get();
      loaded.warnings().forEach(LOG::warn);
      requireSameSecurity(loaded);
      LoadedConfig applied = current.reloaded(loaded);
      AgentConfig newer = applied.config();
      if (automatic) {
        requireNoLessVerification(current.config(), newer);
      }
      List<Runnable> steps = new ArrayList<>();
      preparations.forEach(preparation -> steps.add(preparation.apply(newer)));
      local.reload(newer); // the last step that may fail
      steps.forEach(Runnable::run);
      accepted = loaded.sources();
      LOG.info("configuration reloaded");
      List<String> pending = started.changedIn(loaded.sources());
      if (!pending.isEmpty()) {
        LOG.atWarn()
            .addKeyValue("keys", String.join(",", pending))
            .log("changed configuration keys need a restart of the agent");
      }
      return applied;
    } catch (ConfigException | AgentException e) {
      LOG.atError().addKeyValue("error", e.getMessage()).log("Failed to reload configs");
      throw new AgentException(e.getMessage() == null ? "" : e.getMessage(), e);
    }
  }

  /// An operator who sees a reload succeed relies on the protections that the files describe.
  private void requireSameSecurity(LoadedConfig loaded) {
    List<String> keys = new ArrayList<>(started.securityChangesIn(loaded.sources()));
    // A gossip key that a reload has accepted may have left the keyring since.
    keys.retainAll(accepted.securityChangesIn(loaded.sources()));
    String advice = "; restart the agent, or undo the change and reload again";
    if (keys.contains("encrypt")) {
      if (hasGossipKey.test(loaded.config().gossip().encrypt().key())) {
        keys.remove("encrypt"); // the files follow a rotation
      } else {
        advice += ". To replace a gossip key, run \"consul keyring -install\" first";
      }
    }
    if (!keys.isEmpty()) {
      throw new AgentException(
          "a reload cannot apply these security settings, so it changed nothing: "
              + String.join(", ", keys)
              + advice);
    }
  }

  /// A file that is empty or missing while a tool rewrites it must not open the agent to everybody.
  private static void requireNoLessVerification(AgentConfig current, AgentConfig newer) {
    List<String> lost = verifications(current);
    lost.removeAll(verifications(newer));
    if (!lost.isEmpty()) {
      throw new AgentException(
          "an automatic reload does not turn off "
              + String.join(", ", lost)
              + "; run \"consul reload\" if you intend that");
    }
  }

  private static List<String> verifications(AgentConfig config) {
    List<String> keys = new ArrayList<>();
    if (config.https().verifyIncoming()) {
      keys.add("tls.https.verify_incoming");
    }
    if (config.rpcTls().certificates().verifyIncoming()) {
      keys.add("tls.internal_rpc.verify_incoming");
    }
    if (config.rpcTls().verifyOutgoing()) {
      keys.add("tls.internal_rpc.verify_outgoing");
    }
    if (config.rpcTls().verifyServerHostname()) {
      keys.add("tls.internal_rpc.verify_server_hostname");
    }
    return keys;
  }
}
