package org.consulkv.cli.directory;

import org.consulkv.base.text.Quoting;

/// An error at one line of a file that is expanded into keys.
final class MalformedFile extends RuntimeException {
  MalformedFile(int line, String reason) {
    super(line + ": " + reason, null, false, false);
  }

  static MalformedFile duplicate(int line, String name) {
    return new MalformedFile(line, "duplicate name " + Quoting.json(name));
  }

  static MalformedFile tooDeep(int line) {
    return new MalformedFile(line, "more than " + Node.MAX_DEPTH + " levels of nesting");
  }

  static MalformedFile tooLong(int line) {
    return new MalformedFile(line, "more than " + Node.MAX_PER_FILE + " entries");
  }
}
