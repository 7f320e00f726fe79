package org.consulkv.cli.services;

import java.io.IOException;
import java.util.List;
import org.consulkv.protocol.json.JsonObject;

/// Converts HCL to JSON. `app` implements it, because the command line must not depend on the
/// configuration's parser.
@FunctionalInterface
public interface HclReader {
  /// Parses HCL. Names that occur several times have a list of their values.
  ///
  /// @throws IOException if the text is not valid HCL; the message contains the position
  JsonObject read(String text) throws IOException;

  /// Returns the next steps after an error of [#read].
  static List<String> hints(IOException error) {
    return error instanceof Malformed malformed ? malformed.hints : List.of();
  }

  /// A syntax error, with the parser's hints.
  final class Malformed extends IOException {
    private final List<String> hints;

    public Malformed(Exception cause, List<String> hints) {
      super(cause.getMessage(), cause);
      this.hints = List.copyOf(hints);
    }
  }
}
