package org.consulkv.supervisor;

import java.util.ArrayDeque;
import java.util.Deque;

/// Puts a path in the place of each `{}` of a shell command, whichever quotes are around it.
final class ShellTemplate {
  private ShellTemplate() {}

  static String fill(String command, String path) {
    if (path.matches("[\\w./@+:,-]+")) {
      return command.replace("{}", path); // also right for a shell that the command starts
    }
    var filled = new StringBuilder();
    Deque<Character> closers = new ArrayDeque<>();
    int at = 0;
    while (at < command.length()) {
      char closer = closers.isEmpty() ? ')' : closers.getFirst();
      if (command.startsWith("{}", at)) {
        String quote = closer == '"' || closer == '\'' ? String.valueOf(closer) : "";
        filled.append(quote + "'" + path.replace("'", "'\\''") + "'" + quote);
        at += 2;
        continue;
      }
      char next = command.charAt(at);
      int length = 1;
      if (next == closer) {
        Character _ = closers.pollFirst();
      } else if (closer != '\'') {
        if (next == '\\' && !command.startsWith("{}", at + 1)) {
          length = Math.min(2, command.length() - at);
        } else if (command.startsWith("$(", at)) {
          closers.push(')');
          length = 2;
        } else if (next == '`' || (closer != '"' && "\"'(".indexOf(next) >= 0)) {
          closers.push(next == '(' ? ')' : next);
        }
      }
      filled.append(command, at, at + length);
      at += length;
    }
    return filled.toString();
  }
}
