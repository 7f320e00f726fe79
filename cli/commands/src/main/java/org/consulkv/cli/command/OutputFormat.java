package org.consulkv.cli.command;

import java.util.stream.Stream;
import org.consulkv.cli.flag.Flag;
import org.consulkv.protocol.json.JsonWriter;

/// The option `-format` of the commands that list or read. See [Command#outputFormat].
public final class OutputFormat {
  private static final String INDENT = "    ";
  private final Flag flag;

  OutputFormat(Flag flag) {
    this.flag = flag;
  }

  /// Returns the error for an unknown format, or an empty string. This is not a use of the flag.
  String error(boolean withChoices) {
    String name = flag.text();
    flag.setUsed(false);
    if (name.equals("json") || name.equals(flag.defaultValue())) {
      return "";
    }
    String choices = flag.defaultValue().equals("json") ? "json" : "pretty or json";
    return "Unknown format: " + name + (withChoices ? " (-format must be " + choices + ")" : "");
  }

  public boolean isJson() {
    return flag.text().equals("json");
  }

  /// Prints the result if JSON was requested. Otherwise the caller prints its text.
  ///
  /// @param result an iterator in it stands for an array of any length, and is read only for JSON
  /// @return whether it was printed
  public boolean printed(Object result, Terminal terminal) {
    if (isJson()) {
      printJson(result, terminal);
    }
    return isJson();
  }

  /// Prints one of two forms of a result.
  public void print(Object json, String text, Terminal terminal) {
    if (!printed(json, terminal)) {
      terminal.printText(text);
    }
  }

  /// Prints the result as JSON, or the lines, of which there may be none.
  public void print(Object json, Stream<String> lines, Terminal terminal) {
    if (!printed(json, terminal)) {
      lines.forEach(terminal::printLines);
    }
  }

  public static void printJson(Object result, Terminal terminal) {
    JsonWriter.print(result, INDENT, terminal::printData);
  }
}
