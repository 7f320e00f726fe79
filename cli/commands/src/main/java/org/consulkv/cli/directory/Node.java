package org.consulkv.cli.directory;

import java.nio.ByteBuffer;
import java.util.Map;

/// A part of a JSON, YAML or properties file.
sealed interface Node {
  /// The greatest number of nested branches.
  int MAX_DEPTH = 100;

  /// The greatest number of entries in the text of a file. Parsers count them, because each takes
  /// far more memory than its text.
  int MAX_PER_FILE = 200_000;

  /// The line on which the node starts, counted from 1.
  int line();

  /// A value, as it was written.
  record Scalar(int line, String text) implements Node {}

  /// A value with the tag `!!binary`, decoded.
  record Binary(int line, ByteBuffer bytes) implements Node {}

  /// A mapping, or a list whose children are named by their positions.
  record Branch(int line, boolean isList, Map<String, Node> children) implements Node {}
}
