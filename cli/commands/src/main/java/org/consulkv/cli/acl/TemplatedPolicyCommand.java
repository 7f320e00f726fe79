package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.services.HclReader;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl templated-policy list`, `read` and `preview`.
final class TemplatedPolicyCommand extends AclCommand {
  private final String verb;
  private final Flag name;
  private final Flag variables;
  private final Flag file;
  private final HclReader hcl;

  TemplatedPolicyCommand(String verb, HclReader hcl) {
    super(AclKind.POLICY, RequestScope.NAMESPACE, "Failed to " + verb + " templated policies");
    this.verb = verb;
    name =
        flags
            .when(!verb.equals("list"))
            .string("name", "NAME", "Name of the templated policy, such as builtin/service");
    variables =
        flags
            .when(verb.equals("preview"))
            .list("var", "name:VALUE", "Sets the variable of the templated policy");
    file =
        flags
            .when(verb.equals("preview"))
            .string(
                "file",
                "FILE",
                "Takes name and variable from a TemplatedPolicy block in HCL or JSON");
    this.hcl = hcl;
  }

  @Override
  public CommandHelp describe() {
    return switch (verb) {
      case "list" ->
          new CommandHelp(
              "consul acl templated-policy list [options]",
              "Lists the names of the templated policies",
              "",
              "consul acl templated-policy list");
      case "read" ->
          new CommandHelp(
              "consul acl templated-policy read -name=NAME [options]",
              "Prints the variables and the template of a templated policy",
              "",
              "consul acl templated-policy read -name=builtin/service");
      default ->
          new CommandHelp(
              "consul acl templated-policy preview [options]",
              "Prints the rules that a templated policy results in",
              """
              Specify either -name or -file. Nothing is stored.
              """,
              "consul acl templated-policy preview -name=builtin/service -var=name:web");
    };
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {

    if (verb.equals("list")) {
      JsonObject all = client.get("/v1/acl/templated-policies").sendOk().object();
      if (!format.printed(all, terminal)) {
        terminal.printLines(all.names().toArray(String[]::new));
      }
      return ExitCode.OK;
    }
    if (file.isSet()) {
      if (name.isSet() || variables.isSet()) {
        return terminal.fail("Cannot combine -file with -name or -var");
      }
      List<JsonObject> links = TemplatedPolicyFile.read(file.text(), hcl);
      if (links.size() > 1) {
        return terminal.fail("-file must contain exactly one templated policy");
      }
      JsonObject link = links.getFirst();
      return preview(link.text("TemplateName"), link.object("TemplateVariables"), client, terminal);
    }
    if (name.text().isEmpty()) {
      return failForMissingOption("Must specify the -name parameter", arguments, terminal);
    }
    if (verb.equals("preview")) {
      return preview(name.text(), GrantFlags.variables(variables, ':'), client, terminal);
    }
    String encoded = PercentEncoding.key(name.text());
    JsonObject template = client.get("/v1/acl/templated-policy/name/" + encoded).sendOk().object();
    if (!format.printed(template, terminal)) {
      terminal.printText(text(template));
    }
    return ExitCode.OK;
  }

  private int preview(String template, JsonObject values, Client client, Terminal terminal) {
    Request request =
        client.request("POST", "/v1/acl/templated-policy/preview/" + PercentEncoding.key(template));
    return show(send(request, values), false, terminal);
  }

  private static String text(JsonObject template) {
    return String.join(
        "\n",
        "Name:            " + Quoting.escapeLine(template.text("TemplateName")),
        "Description:     " + Quoting.escapeLine(template.text("Description")),
        "Input variables: " + (template.text("Schema").isEmpty() ? "None" : "name"),
        "Raw Template:",
        template.text("Template"));
  }
}
