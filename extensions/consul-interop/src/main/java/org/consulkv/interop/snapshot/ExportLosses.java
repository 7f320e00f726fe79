package org.consulkv.interop.snapshot;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.consulkv.base.text.FoldedName;
import org.consulkv.mesh.configentry.NewerFields;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.translation.DroppedFields;
import org.consulkv.server.format.translation.DroppedFields.Verdict;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;

/// Reports the settings that Consul 1.`minor` loses when it restores an export. Each is a lost
/// protection unless [DroppedFields] lists it as harmless.
///
/// Threading: confined to one thread.
record ExportLosses(Snapshot state, int minor, ConversionReport report) {
  /// The types of binding rules that an export contains.
  static final Set<String> BIND_TYPES = Set.of("service", "node", "role");

  private static final int TOKEN_TTL_SINCE = 8;
  private static final int MESH_RULE_SINCE = 11;
  private static final int EXTENSIONS_SINCE = 15;
  private static final int TLS_MODE_SINCE = 16;

  void addAll() {
    for (ConfigEntry entry : ConfigQueries.all(state, WatchSet.NONE).value()) {
      NewerFields.of(entry, minor)
          .forEach(field -> add(field.name(), field.path() + " of " + entry.kind(), entry.name()));
    }
    for (AuthMethod method : state.rows(AclTables.AUTH_METHODS).toList()) {
      if (minor < TOKEN_TTL_SINCE && method.maxTokenTtl().isPositive()) {
        add("MaxTokenTTL", "MaxTokenTTL of auth-method", method.name());
      }
    }
    if (minor < MESH_RULE_SINCE) {
      addMeshRules();
    }
    addBoundPolicies();
    state.rows(CatalogTables.SERVICES).toList().forEach(this::addEnvoySettings);
  }

  private void addEnvoySettings(Service service) {
    EnvoySettings envoy = service.mesh().proxy().envoy();
    if (minor < EXTENSIONS_SINCE && !envoy.extensions().isEmpty()) {
      add("EnvoyExtensions", "EnvoyExtensions of proxy", service.id());
    }
    if (minor < EXTENSIONS_SINCE && !envoy.accessLogs().equals(EnvoySettings.AccessLogs.NONE)) {
      add("AccessLogs", "AccessLogs of proxy", service.id());
    }
    if (minor < TLS_MODE_SINCE && !envoy.mutualTlsMode().isEmpty()) {
      add("MutualTLSMode", "MutualTLSMode of proxy", service.id());
    }
  }

  /// Reports the rules for `mesh` that grant less than a rule for `operator`, which would replace
  /// them.
  private void addMeshRules() {
    List<Policy> policies =
        state.rows(AclTables.POLICIES).toList().stream()
            .filter(policy -> !Policy.isBuiltIn(policy.id()))
            .toList();
    boolean operators = policies.stream().anyMatch(it -> has(it, Resource.OPERATOR, Access.WRITE));
    for (Policy policy : policies) {
      if (has(policy, Resource.MESH, Access.DENY)
          || (operators && has(policy, Resource.MESH, Access.READ))) {
        add("mesh", "the rule mesh of policy", policy.name());
      }
    }
  }

  private static boolean has(Policy policy, Resource resource, Access access) {
    try {
      return RuleParser.parse(policy.rules()).stream()
          .anyMatch(rule -> rule.resource() == resource && rule.access() == access);
    } catch (ApiException _) {
      return false; // Only an import stores malformed rules, and they return to Consul unchanged.
    }
  }

  /// Reports the omitted rules whose policy may restrict what other rules grant to the same login.
  private void addBoundPolicies() {
    List<BindingRule> rules = state.rows(AclTables.BINDING_RULES).toList();
    Set<String> granting =
        rules.stream()
            .filter(rule -> BIND_TYPES.contains(rule.bindType()))
            .map(rule -> FoldedName.fold(rule.authMethod()))
            .collect(Collectors.toSet());
    for (BindingRule rule : rules) {
      if (rule.bindType().equals("policy")
          && granting.contains(FoldedName.fold(rule.authMethod()))) {
        add("BindType", "BindType policy of binding-rule", rule.id().text());
      }
    }
  }

  private void add(String field, String what, String name) {
    String why = "not supported in a snapshot for Consul 1." + minor;
    if (DroppedFields.toConsul(field).orElse(Verdict.REFUSE) == Verdict.HARMLESS) {
      report.omit(what, why);
    } else {
      report.omitProtection(what + "/" + name, why);
    }
  }
}
