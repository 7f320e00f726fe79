package org.consulkv.mesh.configentry;

import static org.consulkv.server.engine.error.ApiException.refuseUnless;
import static org.consulkv.state.configentry.ConfigEntry.GLOBAL;
import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_RESOLVER;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_ROUTER;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_SPLITTER;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// The rules of single entries, beyond the types of their fields. Rules that involve other entries
/// are checked when the entry is applied.
final class ConfigEntryValidator {
  private static final Set<String> ACTIONS = Set.of("allow", "deny");
  private static final Set<String> BALANCERS =
      Set.of("", "random", "round_robin", "least_request", "ring_hash", "maglev");
  private static final Set<String> HASHING = Set.of("ring_hash", "maglev");

  private static final Pattern SUBSET = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  private ConfigEntryValidator() {}

  /// @param entry normalised
  /// @throws ApiException if it breaks a rule of its kind
  static void check(String kind, String name, Fields entry) {
    refuseUnless(!name.isEmpty(), "Name is required");
    switch (kind) {
      case PROXY_DEFAULTS ->
          refuseUnless(
              name.equals(GLOBAL),
              String.format(
                  Locale.ROOT, "invalid name (\"%s\"), only \"%s\" is supported", name, GLOBAL));
      case SERVICE_ROUTER -> router(entry.objects("Routes"));
      case SERVICE_SPLITTER -> splitter(name, entry.objects("Splits"));
      case SERVICE_RESOLVER -> resolver(entry);
      case ConfigEntry.INGRESS_GATEWAY -> GatewayValidator.ingress(entry);
      case ConfigEntry.TERMINATING_GATEWAY ->
          GatewayValidator.terminating(entry.objects("Services"));
      case ConfigKinds.SERVICE_INTENTIONS -> intentions(name, entry.objects("Sources"));
      default -> {}
    }
  }

  private static void router(List<Fields> routes) {
    for (int i = 0; i < routes.size(); i++) {
      String route = "Route[" + i + "]";
      Fields match = routes.get(i).object("Match").object("HTTP");
      path(route + " ", match);
      boolean rewrites = !routes.get(i).object("Destination").text("PrefixRewrite").isEmpty();
      refuseUnless(
          !rewrites || match.has("PathExact") || match.has("PathPrefix"),
          route
              + " cannot make use of PrefixRewrite without configuring either PathExact or"
              + " PathPrefix");
    }
  }

  private static void path(String where, Fields match) {
    for (String name : List.of("PathExact", "PathPrefix")) {
      String path = match.text(name);
      refuseUnless(
          path.isEmpty() || path.startsWith("/"),
          String.format(Locale.ROOT, "%s%s doesn't start with '/': \"%s\"", where, name, path));
    }
    long paths = Stream.of("PathExact", "PathPrefix", "PathRegex").filter(match::has).count();
    refuseUnless(
        paths <= 1,
        where + "should only contain at most one of PathExact, PathPrefix, or PathRegex");
    matchers(where + "Header", match.objects("Header"), "Present, Exact, Prefix, Suffix, or Regex");
    matchers(where + "QueryParam", match.objects("QueryParam"), "Present, Exact, or Regex");
    Set<String> methods = new HashSet<>();
    for (String method : match.texts("Methods")) {
      refuseUnless(
          methods.add(method), where + "Methods contains \"" + method + "\" more than once");
    }
  }

  private static void matchers(String list, List<Fields> matchers, String choices) {
    for (int i = 0; i < matchers.size(); i++) {
      Fields matcher = matchers.get(i);
      String where = list + "[" + i + "]";
      refuseUnless(!matcher.text("Name").isEmpty(), where + " missing required Name field");
      refuseUnless(
          Stream.of("Present", "Exact", "Prefix", "Suffix", "Contains", "Regex")
                  .filter(matcher::has)
                  .count()
              == 1,
          where + " should only contain one of " + choices);
    }
  }

  /// Weights have two decimals.
  private static void splitter(String name, List<Fields> splits) {
    refuseUnless(!splits.isEmpty(), "no splits configured");
    long hundredths = 0;
    Set<String> destinations = new HashSet<>();
    for (Fields split : splits) {
      String destination =
          "service="
              + Quoting.go(split.has("Service") ? split.text("Service") : name)
              + ", subset="
              + Quoting.go(split.text("ServiceSubset"));
      refuseUnless(
          destinations.add(destination), "split destination occurs more than once: " + destination);
      double weight = split.number("Weight");
      refuseUnless(weight >= 0 && weight <= 100, "a split's weight must be from 0 to 100");
      hundredths += Math.round(weight * 100);
    }
    refuseUnless(
        hundredths == 10_000,
        String.format(
            Locale.ROOT, "the sum of all split weights must be 100, not %f", hundredths / 100.0));
  }

  private static void subset(String name, ConfigValue definition) {
    refuseUnless(
        SUBSET.matcher(name).matches(),
        "Subset "
            + Quoting.go(name)
            + " is invalid: must be 1 to 63 lower case letters, digits and inner hyphens");
    String filter = definition instanceof Fields fields ? fields.text("Filter") : "";
    if (!filter.isEmpty()) {
      Filter.requireSyntax(filter, "Filter for subset " + Quoting.go(name) + " is invalid: ");
    }
  }

  private static void resolver(Fields entry) {
    Fields subsets = entry.object("Subsets");
    subsets.fields().forEach(ConfigEntryValidator::subset);
    String byDefault = entry.text("DefaultSubset");
    refuseUnless(
        byDefault.isEmpty() || subsets.has(byDefault),
        String.format(Locale.ROOT, "DefaultSubset \"%s\" is not a valid subset", byDefault));
    if (entry.has("Redirect")) {
      Fields redirect = entry.object("Redirect");
      refuseUnless(!redirect.fields().isEmpty(), "Redirect is empty");
      refuseUnless(
          !redirect.has("ServiceSubset") || redirect.has("Service"),
          "Redirect.ServiceSubset defined without Redirect.Service");
      refuseUnless(
          entry.object("Failover").fields().isEmpty(), "Redirect and Failover cannot both be set");
    }
    Fields failover = entry.object("Failover");
    for (String subset : failover.fields().keySet()) {
      String where = "Bad Failover[\"" + subset + "\"]";
      refuseUnless(subset.equals("*") || subsets.has(subset), where + ": not a valid subset");
      refuseUnless(
          !failover.object(subset).fields().isEmpty(),
          where + ": one of Service, ServiceSubset, Targets and Datacenters is required");
      refuseUnless(
          !failover.object(subset).has("Targets") || failover.object(subset).fields().size() == 1,
          where + ": Targets cannot be combined with Service, ServiceSubset or Datacenters");
      refuseUnless(
          !failover.object(subset).texts("Datacenters").contains(""),
          where + ".Datacenters: found empty datacenter");
    }
    String timeout = entry.text("ConnectTimeout");
    refuseUnless(
        !timeout.startsWith("-"),
        String.format(Locale.ROOT, "Bad ConnectTimeout '%s', must be >= 0", timeout));
    Fields balancer = entry.object("LoadBalancer");
    String policy = balancer.text("Policy");
    refuseUnless(
        BALANCERS.contains(policy),
        "LoadBalancer.Policy \""
            + policy
            + "\" is not supported; expected random, round_robin, least_request, ring_hash or"
            + " maglev");
    refuseUnless(
        !balancer.has("HashPolicies") || HASHING.contains(policy),
        "LoadBalancer.HashPolicies needs the policy ring_hash or maglev");
  }

  /// A name like `web-*` would look like a pattern and match nothing.
  private static void requireWholeWildcard(String field, String name) {
    refuseUnless(
        name.equals("*") || !name.contains("*"),
        field + ": wildcard character '*' cannot be used with partial values");
  }

  private static void intentions(String destination, List<Fields> sources) {
    requireWholeWildcard("Name", destination);
    refuseUnless(!sources.isEmpty(), "At least one source is required");
    Set<String> names = new TreeSet<>(FoldedName.ORDER);
    for (int i = 0; i < sources.size(); i++) {
      Fields source = sources.get(i);
      String where = "Sources[" + i + "]";
      String name = source.text("Name");
      refuseUnless(!name.isEmpty(), where + ".Name is required");
      requireWholeWildcard(where + ".Name", name);
      refuseUnless(names.add(name), where + " defines \"" + name + "\" more than once");
      refuseUnless(source.text("Type").equals("consul"), where + ".Type must be 'consul'");
      List<Fields> permissions = source.objects("Permissions");
      if (permissions.isEmpty()) {
        refuseUnless(
            ACTIONS.contains(source.text("Action")),
            where + ".Action must be set to 'allow' or 'deny'");
      } else {
        refuseUnless(
            !source.has("Action"), where + ".Action must be omitted if Permissions are specified");
      }
      for (int p = 0; p < permissions.size(); p++) {
        String permission = where + ".Permissions[" + p + "]";
        refuseUnless(
            ACTIONS.contains(permissions.get(p).text("Action")),
            permission + ".Action must be set to 'allow' or 'deny'");
        refuseUnless(
            !permissions.get(p).object("HTTP").fields().isEmpty(),
            permission + ".HTTP is required");
        path(permission + ".HTTP ", permissions.get(p).object("HTTP"));
      }
    }
  }
}
