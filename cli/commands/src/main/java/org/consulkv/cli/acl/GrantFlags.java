package org.consulkv.cli.acl;

import java.util.ArrayList;
import java.util.List;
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

  final LinkFlags links;

  /// @param withRoles whether to declare the flags for roles, which only tokens have
  GrantFlags(FlagSet flags, boolean withRoles, HclReader hcl) {
    this.hcl = hcl;
    links =
        new LinkFlags(
            flags.list("policy-id", "ID", "Grants a policy, by its ID or an ID prefix"),
            flags.list("policy-name", "NAME", "Grants a policy, by its name"),
            flags.when(withRoles).list("role-id", "ID", "Grants a role, by its ID or an ID prefix"),
            flags.when(withRoles).list("role-name", "NAME", "Grants a role, by its name"),
            flags.list(
                "service-identity",
                "NAME[:DC,...]",
                "Grants a service identity, in all or the listed datacenters"),
            flags.list(
                "node-identity",
                "NAME:DC",
                "Grants a node identity: the permissions of that node's agent"));
    templates.add(
        new TemplateFlags(
            flags, "templated-policy", "Adds a templated policy, such as builtin/service"));
    variables = flags.list("var", "name:VALUE", "Sets the variable of a single templated policy");
  }

  /// Declares the flags for templated policies that only updates have.
  void declareUpdateFlags(FlagSet flags) {
    templates.add(
        new TemplateFlags(flags, "append-templated-policy", "Alias of -templated-policy"));
    templates.add(new TemplateFlags(flags, REPLACE_TEMPLATES, "Replaces all templated policies"));
  }

  boolean isEmpty() {
    return !links.isSet() && templates.stream().noneMatch(TemplateFlags::isSet);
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
      List<JsonObject> all = new ArrayList<>();
      names.all().forEach(name -> all.add(TemplatedPolicyFile.link(name, values)));
      template.files().all().forEach(path -> all.addAll(TemplatedPolicyFile.read(path, hcl)));
      set(entry, "TemplatedPolicies", all, !names.name().equals(REPLACE_TEMPLATES));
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

  /// Sets the links that were given. They replace the existing ones or, with `merge`, are added to
  /// them.
  static void set(JsonObject entry, String field, List<JsonObject> links, boolean merge) {
    List<JsonObject> all = new ArrayList<>(merge ? entry.objects(field) : List.of());
    all.addAll(links);
    entry.put(field, all);
  }
}
