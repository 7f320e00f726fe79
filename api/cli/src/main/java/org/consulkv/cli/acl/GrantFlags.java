package org.consulkv.cli.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.cli.services.HclReader;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;

/// The flags for the policies, roles and identities of a token or role.
///
/// Threading: confined to one thread.
public final class GrantFlags {

  private static final String REPLACE_TEMPLATES = "replace-templated-policy";

  /// A flag that names templated policies, and the one that reads them from files.
  private record TemplateFlags(Flag names, Flag files) {
    TemplateFlags(FlagSet flags, String name, String description) {
      this(
          flags.list(name, "NAME", description),
          flags.list(name + "-file", "FILE", "Like -" + name + ", from HCL or JSON"));
    }

    boolean isSet() {
      return names.isSet() || files.isSet();
    }

    String givenName() {
      return (names.isSet() ? names : files).name();
    }
  }

  private final List<TemplateFlags> templates = new ArrayList<>();
  private final HclReader hcl;
  private final Flag variables;
  private final Flag policyIds;
  private final Flag policyNames;
  private final Flag services;
  private final Flag nodes;
  private final Flag roleIds;
  private final Flag roleNames;

  /// @param withRoles whether to declare the flags for roles, which only tokens have
  GrantFlags(FlagSet flags, boolean withRoles, HclReader hcl) {
    this.hcl = hcl;
    policyIds = flags.list("policy-id", "ID", "Grants a policy, by its ID or an ID prefix");
    policyNames = flags.list("policy-name", "NAME", "Grants a policy, by its name");
    services =
        flags.list(
            "service-identity",
            "NAME[:DC,...]",
            "Grants a service identity, in all or the listed datacenters");
    nodes =
        flags.list(
            "node-identity",
            "NAME:DC",
            "Grants a node identity: the permissions of that node's agent");
    templates.add(
        new TemplateFlags(
            flags, "templated-policy", "Adds a templated policy, such as builtin/service"));
    variables = flags.list("var", "name:VALUE", "Sets the variable of a single templated policy");
    roleIds =
        flags.when(withRoles).list("role-id", "ID", "Grants a role, by its ID or an ID prefix");
    roleNames = flags.when(withRoles).list("role-name", "NAME", "Grants a role, by its name");
  }

  /// Declares the flags for templated policies that only updates have.
  void declareUpdateFlags(FlagSet flags) {
    templates.add(
        new TemplateFlags(flags, "append-templated-policy", "Alias of -templated-policy"));
    templates.add(new TemplateFlags(flags, REPLACE_TEMPLATES, "Replaces all templated policies"));
  }

  boolean isEmpty() {
    return Stream.of(policyIds, policyNames, services, nodes, roleIds, roleNames)
            .noneMatch(Flag::isSet)
        && templates.stream().noneMatch(TemplateFlags::isSet);
  }

  List<JsonObject> policies(Client client) {
    return links(client, AclKind.POLICY, policyIds, policyNames);
  }

  List<JsonObject> roles(Client client) {
    return links(client, AclKind.ROLE, roleIds, roleNames);
  }

  static List<JsonObject> links(Client client, AclKind kind, Flag ids, Flag names) {
    List<JsonObject> links = new ArrayList<>();
    names.all().forEach(name -> links.add(new JsonObject().put("Name", name)));
    ids.all().forEach(id -> links.add(new JsonObject().put("ID", kind.idOf(client, id))));
    return links;
  }

  List<JsonObject> services() {
    return services(services);
  }

  static List<JsonObject> services(Flag flag) {
    return each(
        flag,
        value -> {
          int colon = value.indexOf(':');
          JsonObject service =
              new JsonObject().put("ServiceName", colon < 0 ? value : value.substring(0, colon));
          return colon < 0
              ? service
              : service.put("Datacenters", List.of(value.substring(colon + 1).split(",", -1)));
        });
  }

  List<JsonObject> nodes() {
    return nodes(nodes);
  }

  static List<JsonObject> nodes(Flag flag) {
    return each(
        flag,
        value -> {
          int colon = value.indexOf(':');
          if (colon < 0) {
            throw new CommandError(
                "Malformed -" + flag.name() + " \"" + value + "\": must be NODE:DATACENTER");
          }
          return new JsonObject()
              .put("NodeName", value.substring(0, colon))
              .put("Datacenter", value.substring(colon + 1));
        });
  }

  /// Adds the given templated policies to those of the entry, or replaces them.
  void addTemplates(JsonObject entry) {
    List<TemplateFlags> given = templates.stream().filter(TemplateFlags::isSet).toList();
    if (given.size() > 1) {
      throw new CommandError(
          "Cannot combine -" + given.get(0).givenName() + " with -" + given.get(1).givenName());
    }
    TemplateFlags template = (given.isEmpty() ? templates : given).getFirst();
    Flag names = template.names();
    if (variables.isSet() && names.all().size() != 1) {
      throw new CommandError("-var requires exactly one -" + names.name());
    }
    if (template.isSet()) {
      JsonObject values = variables(variables, ':');
      List<JsonObject> links =
          new ArrayList<>(each(names, name -> TemplatedPolicyFile.link(name, values)));
      template.files().all().forEach(path -> links.addAll(TemplatedPolicyFile.read(path, hcl)));
      set(entry, "TemplatedPolicies", links, !names.name().equals(REPLACE_TEMPLATES));
    }
  }

  /// Parses the variables of a templated policy, of which `name` is the only one.
  public static JsonObject variables(Flag flag, char separator) {
    JsonObject values = new JsonObject();
    String prefix = "name" + separator;
    for (String given : flag.all()) {
      if (!given.regionMatches(true, 0, prefix, 0, prefix.length()) || values.has("Name")) {
        throw new CommandError(
            "Invalid -" + flag.name() + " \"" + given + "\": must be " + prefix + "VALUE, once");
      }
      values.put("Name", given.substring(prefix.length()));
    }
    return values;
  }

  private static List<JsonObject> each(Flag flag, Function<String, JsonObject> parse) {
    return flag.all().stream().map(parse).toList();
  }

  /// Sets the links that were given. They replace the existing ones or, with `merge`, are added to
  /// them.
  static void set(JsonObject entry, String field, List<JsonObject> links, boolean merge) {
    List<JsonObject> all = new ArrayList<>(merge ? entry.objects(field) : List.of());
    all.addAll(links);
    entry.put(field, all);
  }
}
