package org.consulkv.cli.migrate;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// Reads the objects of a JSON array one by one, because all keys of a cluster may not fit into
/// memory.
///
/// Threading: confined to one thread.
final class JsonElements {
  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private byte[] element = new byte[1024];
  private int position;
  private int limit;

  /// @param in fails if the body is truncated
  JsonElements(InputStream in) {
    this.in = in;
  }

  /// Returns null after the last object.
  @Nullable JsonObject next() {
    int length = 0;
    int depth = 0;
    boolean quoted = false;
    boolean escaped = false;
    while (position < limit || fill()) {
      byte b = buffer[position++];
      if (depth == 0 && b != '{') {
        continue;
      }
      if (length == element.length) {
        element = Arrays.copyOf(element, 2 * length);
      }
      element[length++] = b;
      if (quoted) {
        quoted = escaped || b != '"';
        escaped = !escaped && b == '\\';
      } else if (b == '"') {
        quoted = true;
      } else if (b == '{') {
        depth++;
      } else if (b == '}' && --depth == 0) {
        break;
      }
    }
    try {
      return length == 0 ? null : (JsonObject) JsonReader.read(Arrays.copyOf(element, length));
    } catch (JsonError e) {
      throw new ClientError(e.text());
    }
  }

  private boolean fill() {
    try {
      position = 0;
      limit = in.read(buffer);
      return limit > 0;
    } catch (IOException e) {
      throw new ClientError("failed to read a response: " + e.getMessage());
    }
  }
}
