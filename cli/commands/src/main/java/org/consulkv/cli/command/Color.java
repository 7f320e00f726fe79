package org.consulkv.cli.command;

import java.util.regex.Pattern;
import org.consulkv.base.text.Quoting;
import org.consulkv.net.Ascii;

/// The colours of statuses and changes. They appear only on a terminal, and not with `NO_COLOR`.
public enum Color {
  RED(31),
  GREEN(32),
  YELLOW(33);

  private static final String STATUS =
      "((?i:passing|alive|leader|warning|leaving|restarting|left|critical|failed))\\b";
  private final int code;

  Color(int code) {
    this.code = code;
  }

  /// Prints one line, of which `text` has this colour.
  public void print(String before, String text, String after, Terminal terminal) {
    terminal.printEscaped(
        Quoting.escapeLine(before)
            + paint(Quoting.escapeLine(text), terminal)
            + Quoting.escapeLine(after));
  }

  /// Like [Terminal#printData], in this colour.
  public void printData(String data, Terminal terminal) {
    terminal.printEscaped(paint(terminal.harmless(data), terminal));
  }

  private String paint(String text, Terminal terminal) {
    return isEnabled(terminal) ? "\033[" + code + "m" + text + "\033[0m" : text;
  }

  /// Colours the statuses in one column of a table of [Columns].
  public static void printTable(String table, String heading, Terminal terminal) {
    print("^.{" + table.indexOf(heading) + "}", table, terminal);
  }

  /// Colours the statuses that start a line, or follow a count other than 0 in the last line.
  public static void printReport(String text, Terminal terminal) {
    print("^|\\b[1-9][0-9]* (?=.*\\z)", text, terminal);
  }

  private static void print(String pattern, String text, Terminal terminal) {
    terminal.printEscaped(statusesAfter(pattern, Quoting.escapeControls(text), terminal));
  }

  private static String statusesAfter(String pattern, String text, Terminal terminal) {
    if (!isEnabled(terminal)) {
      return text;
    }
    return Pattern.compile("(?m)(" + pattern + ")" + STATUS)
        .matcher(text)
        .replaceAll(match -> "$1" + ofStatus(match.group(2)).paint("$2", terminal));
  }

  private static Color ofStatus(String status) {
    return switch (Ascii.lower(status)) {
      case "passing", "alive", "leader" -> GREEN;
      case "critical", "failed" -> RED;
      default -> YELLOW;
    };
  }

  private static boolean isEnabled(Terminal terminal) {
    return terminal.isScreen()
        && terminal.environment("NO_COLOR").isEmpty()
        && !terminal.environment("TERM").equals("dumb");
  }
}
