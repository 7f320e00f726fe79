package org.consulkv.server.keyvalue.kv;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.text.GoNumberParser;
import org.consulkv.state.kv.KvChange;

/// The id of an event in a stream of changes: `INDEX[.POSITION]-SCOPE`, or the index of an ordinary
/// read.
///
/// @param position the last change of the group that the client has, or [#WHOLE_GROUP]
/// @param scope a hash of the timeline and of the keys that the client could read; empty for the
///   index of an ordinary read. For [PassingChanges], it also covers the keys that the client has
public record ChangeId(long index, int position, String scope) {
  public static final int WHOLE_GROUP = -1;

  /// The position of a client that has a part of a state. It gets a reset when it resumes.
  public static final ChangeId INCOMPLETE = new ChangeId(0, WHOLE_GROUP, "");

  private static final Pattern SYNTAX =
      Pattern.compile("(\\d{1,20})(?:(?:\\.(\\d{1,9}))?-([0-9a-f]{16}))?");

  /// @param source the parameter or header, for the error message
  /// @throws org.consulkv.server.engine.error.ApiException if the text is malformed
  public static ChangeId parse(String text, String source) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches() || !GoNumberParser.isUnsigned(parts.group(1))) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid "
              + source
              + ": must be an index, or the unchanged ID of an event of this stream");
    }
    long index = Long.parseUnsignedLong(parts.group(1));
    return new ChangeId(
        index < 0 ? Long.MAX_VALUE : index,
        parts.group(2) == null ? WHOLE_GROUP : Integer.parseInt(parts.group(2)),
        Objects.requireNonNullElse(parts.group(3), ""));
  }

  boolean isPlainIndex() {
    return scope.isEmpty();
  }

  /// The index up to which the client has all changes.
  long completeIndex() {
    return position == WHOLE_GROUP ? index : index - 1;
  }

  /// Whether a change after [#completeIndex] is new to the client.
  boolean precedes(KvChange change) {
    return change.index() > index || change.position() > position;
  }

  public String text() {
    return index
        + (position == WHOLE_GROUP ? "" : "." + position)
        + (scope.isEmpty() ? "" : "-" + scope);
  }
}
