package org.consulkv.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.config.api.WatchConfigBuilder;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.config.security.SecureConfig;
import org.consulkv.config.security.TlsConfig;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;
import org.consulkv.config.source.Settings;
import org.consulkv.config.source.Settings.Setting;
import org.consulkv.config.source.SourceFiles;
import org.consulkv.config.source.UnsupportedProtection;

/// Reads and merges all sources of a configuration, and builds its records.
///
/// Threading: confined to one thread.
public final class ConfigLoader {
  static final String DEFAULTS_SOURCE = "defaults of -secure";

  private static final List<String> PAID_AUTOPILOT_KEYS =
      List.of(
          "autopilot.disable_upgrade_migration",
          "autopilot.redundancy_zone_tag",
          "autopilot.upgrade_version_tag");

  private final KeySchema schema = KeySchema.CONSUL;
  private final List<String> sourceWarnings = new ArrayList<>();

  private final ConfigInput input;
  private final Settings given;

  private ConfigLoader(ConfigInput input) {
    this.input = input;
    given = readSources();
  }

  /// Reads each source once, because a file may be a pipe.
  ///
  /// @throws ConfigException with all errors of the first source that has any
  public static ConfigLoader read(ConfigInput input) {
    return new ConfigLoader(input);
  }

  /// Loads the configuration of an agent that is about to start, and that does not support
  /// `secure`.
  ///
  /// @throws ConfigException with the first error, or with all errors of the first source that has
  ///   any
  public static LoadedConfig load(ConfigInput input) {
    ConfigLoader loader = read(input);
    if (loader.secure().enabled()) {
      throw new ConfigException("secure and secure_join are available only in \"consul agent\"");
    }
    return loader.loadOver("");
  }

  /// Validates a configuration without the settings that `secure` supplies.
  ///
  /// @throws ConfigException as [#load]
  public static LoadedConfig check(ConfigInput input) {
    return read(input).checkOver("");
  }

  /// The keys that decide which defaults the others have.
  public SecureConfig secure() {
    return SecureConfig.of(new ConfigValues(given, input.dev()));
  }

  /// Builds the configuration for this machine.
  ///
  /// @param defaults settings in HCL that all sources override
  /// @throws ConfigException with the first error
  public LoadedConfig loadOver(String defaults) {
    return build(defaults, Host.thisMachine());
  }

  /// Like [#loadOver], but the result does not depend on the machine.
  public LoadedConfig checkOver(String defaults) {
    LoadedConfig loaded = build(defaults, Host.forValidation());
    PortCollisions.requireNone(loaded.config());
    return loaded;
  }

  LoadedConfig build(String defaults, Host host) {
    Settings settings = new Settings();
    if (!defaults.isEmpty()) {
      settings.addAll(SourceFiles.parse(schema, DEFAULTS_SOURCE, "hcl", defaults));
    }
    settings.addAll(given);
    ConfigValues values = new ConfigValues(settings, input.dev());
    AgentConfig config;
    try {
      config = AgentConfig.of(values, host, host);
    } catch (InvalidPathException e) {
      throw new ConfigException("invalid path: " + e.getMessage());
    }
    return new LoadedConfig(
        config,
        warningsAbout(config, values),
        values.debugValues(),
        new SourceSettings(settings, host, input));
  }

  /// Returns the paths of all keys that are read when a configuration is built.
  static Set<String> pathsInUse() {
    ConfigValues values = new ConfigValues(new Settings(), true);
    Host host = Host.forValidation();
    AgentConfig _ = AgentConfig.of(values, host, host);
    return values.requestedPaths();
  }

  private Settings readSources() {
    Settings settings = new Settings();
    SourceFiles files = new SourceFiles(input.format(), sourceWarnings);
    for (Path file : input.files()) {
      settings.addAll(files.read(schema, file));
    }
    int number = 0;
    for (String fragment : input.fragments()) {
      String name = "flag-" + number++ + ".hcl";
      settings.addAll(SourceFiles.parse(schema, name, "hcl", fragment));
    }
    settings.addAll(ConfigFlags.settings(schema, input.flags()));
    UnsupportedProtection.refuse(settings);
    applyKeyStates(settings);
    return settings;
  }

  /// Moves the values of renamed keys to their new keys, and adds warnings for keys without effect.
  private void applyKeyStates(Settings settings) {
    for (String path : List.copyOf(settings.all().keySet())) {
      Setting setting = Objects.requireNonNull(settings.all().get(path));
      KeySpec spec = setting.spec();
      if (spec.state() == State.RENAMED) {
        String replacement = Objects.requireNonNull(spec.replacement());
        sourceWarnings.add(
            String.format(
                Locale.ROOT,
                "The '%s' field is deprecated. Use the '%s' field instead.",
                path,
                replacement));
        settings.remove(path);
        KeySpec target = schema.at(replacement);
        Setting newer = settings.all().get(replacement);
        settings.remove(replacement);
        settings.add(replacement, new Setting(target, setting.value(), setting.origin()));
        if (newer != null) {
          settings.add(replacement, newer);
        }
      } else if (spec.state() == State.REMOVED) {
        sourceWarnings.add(
            String.format(Locale.ROOT, "The '%s' field has no effect any more.", path));
      }
    }
    settings.all().forEach(this::warnIfInactive);
  }

  private void warnIfInactive(String path, Setting setting) {
    if (hasNoEffect(setting)) {
      sourceWarnings.add(
          String.format(
              Locale.ROOT,
              "The '%s' field (%s) is accepted but not in effect in this version.",
              path,
              setting.origin()));
    }
    if (setting.value() instanceof List<?> blocks) {
      for (Object block : blocks) {
        if (block instanceof Settings nested) {
          nested.all().forEach(this::warnIfInactive);
        }
      }
    }
  }

  /// Whether a setting asks for something that the agent does not do.
  private static boolean hasNoEffect(Setting setting) {
    KeySpec spec = setting.spec();
    if (spec.state() != State.IGNORED && spec.state() != State.INACTIVE) {
      return false;
    }
    String actual = spec.defaultValue(false, false);
    String value = String.valueOf(setting.value());
    return actual == null
        ? !List.of("", "false", "0", "[]", "{}").contains(value)
        : !actual.equals(value);
  }

  private List<String> warningsAbout(AgentConfig config, ConfigValues values) {
    List<String> warnings = new ArrayList<>(sourceWarnings);
    String name = config.node().name();
    if (!name.matches("[a-zA-Z0-9-]+")) {
      warnings.add(
          String.format(
              Locale.ROOT,
              "Node name \"%s\" will not be discoverable via DNS: a name in DNS has only letters,"
                  + " digits and hyphens",
              name));
    }
    warnings.addAll(JoinConfig.warnings(values));
    warnings.addAll(TlsConfig.warnings(values));
    if (!config.addresses().https().isEmpty()
        && !config.https().hasCertificate()
        && !config.rpcTls().autoEncrypt().forHttps()) {
      warnings.add(
          "ports.https is set without a certificate: TLS handshakes on it will fail. Set"
              + " tls.https.cert_file and tls.https.key_file");
    }
    if (config.role().server()
        && config.rpcTls().certificates().verifyIncoming()
        && !config.rpcTls().verifyServerHostname()) {
      warnings.add(
          "verify_incoming is set without verify_server_hostname: every certificate of ca_file can"
              + " act as a server");
    }
    if (config.rpcTls().autoEncrypt().allowTls()
        && !config.rpcTls().certificates().verifyIncoming()) {
      warnings.add(
          "auto_encrypt.allow_tls is set without tls.internal_rpc.verify_incoming: callers need no"
              + " certificate");
    }
    warnings.addAll(WatchConfigBuilder.warnings(values));
    warnings.addAll(config.definitions().warnings());
    for (String path : PAID_AUTOPILOT_KEYS) {
      if (values.has(path)) {
        warnings.add("The '" + path + "' field is only stored and reported.");
      }
    }
    if (values.flag("read_replica") && !config.role().server()) {
      warnings.add("The 'read_replica' field has no effect on a client agent.");
    }
    if (config.role().server() && !config.lastKnown().isDefault()) {
      warnings.add("The 'last_known' block has no effect on a server: set it on client agents.");
    }
    if (config.checks().scripts() && !values.flag("acl.enabled")) {
      warnings.add(
          "enable_script_checks is set without acl.enabled: every caller of the HTTP API can run"
              + " programs on this machine. Prefer enable_local_script_checks");
    }
    // The operator cannot act on a warning about a value that `secure` supplies.
    if (given.all().containsKey("bootstrap_expect") || values.whole("bootstrap_expect") == 0) {
      warnings.addAll(bootstrapWarnings(config, values));
    }
    return warnings;
  }

  private static List<String> bootstrapWarnings(AgentConfig config, ConfigValues values) {
    List<String> warnings = new ArrayList<>();
    if (values.whole("bootstrap_expect") == 1) {
      warnings.add("BootstrapExpect is set to 1; this is the same as Bootstrap mode.");
    } else if (config.role().bootstrap()) {
      warnings.add(
          "Bootstrap mode enabled: this server elects itself; a second server in this mode would"
              + " start a separate cluster");
    }
    int expect = config.role().bootstrapExpect();
    if (expect > 1) {
      warnings.add("bootstrap_expect > 0: expecting " + expect + " servers");
    }
    if (expect == 2) {
      warnings.add(
          "bootstrap_expect = 2: the cluster stops if either server fails; 3 servers survive the"
              + " loss of one");
    } else if (expect > 2 && expect % 2 == 0) {
      warnings.add(
          "bootstrap_expect is even number: "
              + expect
              + " servers survive no more failures than "
              + (expect - 1));
    }
    return warnings;
  }

  /// A valid configuration with warnings for the operator.
  ///
  /// @param debugValues the keys that declare a name in `DebugConfig`, by that name
  public record LoadedConfig(
      AgentConfig config,
      List<String> warnings,
      Map<String, Object> debugValues,
      SourceSettings sources) {
    public LoadedConfig {
      warnings = List.copyOf(warnings);
      debugValues = HashTables.copyOf(debugValues);
    }

    /// Returns this configuration with those keys of a newer one that declare `reload:` in
    /// `keys.txt`.
    ///
    /// @throws ConfigException if they contradict the keys that stay
    public LoadedConfig reloaded(LoadedConfig newer) {
      SourceSettings merged = sources.reloaded(newer.sources);
      ConfigValues values = new ConfigValues(merged.settings(), config.role().dev());
      return new LoadedConfig(
          AgentConfig.of(values, merged.host(), newer.sources.host()),
          newer.warnings,
          values.debugValues(),
          merged);
    }
  }
}
