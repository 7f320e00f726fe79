package org.consulkv.cli.catalog;

import org.consulkv.base.text.Quoting;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.Request;

/// Parses flags with `key=value` pairs, and adds them to requests.
public final class NodeMeta {
  private NodeMeta() {}

  static void add(Request request, Flag flag) {
    for (String pair : flag.all()) {
      int equals = separator(pair, flag);
      request.param("node-meta", pair.substring(0, equals) + ":" + pair.substring(equals + 1));
    }
  }

  /// Returns the position of the first `=`.
  public static int separator(String pair, Flag flag) {
    int equals = pair.indexOf('=');
    if (equals < 0) {
      throw new CommandError(
          "invalid value "
              + Quoting.go(pair)
              + " for flag -"
              + flag.name()
              + ": Missing \"=\" value in argument: "
              + pair);
    }
    return equals;
  }
}
