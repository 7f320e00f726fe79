package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.base.release.Release;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.ProgramVersion;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// `consul version`, also `consul -v` and `consul --version`.
public final class Version extends Command {
  private final ProgramVersion version;
  private final OutputFormat format = outputFormatOfConsul();
  private final Flag brief =
      flags.toggle("short", "Omits the product's name, release and commit from the text");

  public Version(ProgramVersion version) {
    this.version = version;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul version [options]",
        "Prints the version",
        """
        The command does not contact an agent. "consul -v" is "consul version -short".
        """,
        "consul version -format=json");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    terminal.printText(format.isJson() ? json() : pretty());
    return ExitCode.OK;
  }

  private String pretty() {
    return "Consul v"
        + version.number()
        + (brief.isOn() ? "" : "\n" + version.release().description())
        + "\nProtocol 2 spoken by default, understands 2 to 3 (agent will automatically use"
        + " protocol >2 when speaking to compatible agents)\n";
  }

  private String json() {
    return JsonWriter.compact(
        new JsonObject()
            .put("Version", version.number())
            .put("Revision", version.release().commit())
            .put("Product", Release.PRODUCT)
            .put("Release", version.release().number())
            .put("Commit", version.release().commit())
            .put("BuildDate", version.release().date())
            .put("Prerelease", "")
            .put("RPC", new JsonObject().put("Default", 2).put("Min", 2).put("Max", 3)));
  }
}
