package org.consulkv.server.security.acl;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.text.Ascii;
import org.consulkv.base.text.GoDuration;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.configentry.ConfigValue;

/// Checks policies, roles, auth methods and binding rules, as far as they do not depend on other
/// entries. Errors have Consul's texts.
public final class EntryValidator {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+");
  private static final int LONGEST_NAME = 128;
  private static final int LONGEST_ROLE_NAME = 256;
  private static final String ALLOWED =
      ": invalid Name. Only alphanumeric characters, '-' and '_' are allowed";

  private static final Set<String> LOCALITIES = Set.of("", "local", "global");
  private static final Set<String> BIND_TYPES =
      Set.of("service", "node", "role", "policy", "templated-policy");

  private static final Duration LEAST_TTL = Duration.ofMinutes(1);
  private static final Duration MOST_TTL = Duration.ofHours(24);

  private EntryValidator() {}

  /// The name may have one inner slash.
  static void policyName(String name, boolean builtIn) {
    name("Invalid Policy", name.replaceFirst("(?<=.)/(?=.)", "-"), LONGEST_NAME);
    if (!builtIn && Ascii.lower(name).startsWith("builtin/")) {
      throw refused("Invalid Policy: invalid Name. The prefix 'builtin/' is reserved");
    }
  }

  static void roleName(String name) {
    name("Invalid Role", name, LONGEST_ROLE_NAME);
  }

  static void datacenters(List<String> datacenters) {
    for (String datacenter : datacenters) {
      if (!NAME.matcher(datacenter).matches()) {
        throw refused("Invalid Policy: invalid datacenter name \"" + datacenter + '"');
      }
    }
  }

  private static void name(String prefix, String name, int longest) {
    if (name.isEmpty()) {
      throw refused(prefix + ": no Name is set");
    }
    if (name.length() > longest || !NAME.matcher(name).matches()) {
      throw refused(prefix + ALLOWED);
    }
  }

  public static void authMethod(AuthMethod method) {
    String invalid = "Invalid Auth Method";
    name(invalid, method.name(), LONGEST_NAME);
    if (!AuthMethod.TYPES.contains(method.type())) {
      // The message of Consul 1.10, which has neither `aws-iam` nor `oidc`.
      throw refused(invalid + ": Type should be one of: [jwt kubernetes]");
    }
    if (!LOCALITIES.contains(method.tokenLocality())) {
      throw refused(invalid + ": TokenLocality should be one of 'local' or 'global'");
    }
    maxTokenTtl(method.maxTokenTtl());
    if (method.type().equals("kubernetes") && method.config().text("Host").isEmpty()) {
      throw refused(invalid + ": Config.Host is required");
    }
    if (method.type().equals("jwt") && keySources(method) != 1) {
      throw refused(
          invalid
              + ": exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be"
              + " set for type \"jwt\"");
    }
  }

  private static void maxTokenTtl(Duration ttl) {
    if (ttl.isZero()) {
      return;
    }
    String given = "MaxTokenTTL " + GoDuration.format(ttl);
    if (ttl.compareTo(LEAST_TTL) < 0) {
      throw refused(given + " cannot be less than " + GoDuration.format(LEAST_TTL));
    }
    if (ttl.compareTo(MOST_TTL) > 0) {
      throw refused(given + " cannot be more than " + GoDuration.format(MOST_TTL));
    }
  }

  private static long keySources(AuthMethod method) {
    return Stream.of("JWTValidationPubKeys", "JWKSURL", "OIDCDiscoveryURL")
        .map(method.config()::get)
        .filter(value ->
            switch (value) {
              case ConfigValue.Text text -> !text.text().isEmpty();
              case ConfigValue.Items list -> !list.items().isEmpty();
              case null, default -> false;
            })
        .count();
  }

  public static void bindingRule(BindingRule rule) {
    String invalid = "Invalid Binding Rule: ";
    if (rule.authMethod().isEmpty()) {
      throw refused(invalid + "no AuthMethod is set");
    }
    if (rule.bindType().isEmpty()) {
      throw refused(invalid + "no BindType is set");
    }
    if (!BIND_TYPES.contains(rule.bindType())) {
      throw refused(invalid + "unknown BindType \"" + rule.bindType() + '"');
    }
    if (rule.bindName().isEmpty()) {
      throw refused(invalid + "no BindName is set");
    }
    boolean needsVariable =
        rule.bindType().equals("templated-policy")
            && PolicyTemplate.find(rule.bindName())
                .orElseThrow(
                    () -> refused(invalid + "BindName is not the name of a templated policy"))
                .needsName();
    if (needsVariable == rule.bindVariable().isEmpty()) {
      throw refused(
          invalid
              + (needsVariable
                  ? "BindVars.Name is required"
                  : "BindVars is only for templated policies with variables"));
    }
  }
}
