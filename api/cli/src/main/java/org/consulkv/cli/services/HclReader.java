package org.consulkv.cli.services;

import java.io.IOException;
import org.consulkv.cli.json.JsonObject;

/// Converts HCL to JSON. `app` implements it, because the command line must not depend on the
/// configuration's parser.
@FunctionalInterface
public interface HclReader {
  /// Parses HCL. Names that occur several times have a list of their values.
  ///
  /// @throws IOException if the text is not valid HCL; the message contains the position
  JsonObject read(String text) throws IOException;
}
