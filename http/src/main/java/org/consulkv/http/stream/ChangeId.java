package org.consulkv.http.stream;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.http.ApiCall;
import org.consulkv.http.GoNumberParser;
import org.consulkv.state.kv.KvChange;

/// The id of an event in a stream of changes: `INDEX[.POSITION][-PERMISSIONS]`.
///
/// @param position the last change of the group that the client has, or [#WHOLE_GROUP]
/// @param permissions identifies which keys the client could read: empty for all, or a hash of its
///   rules, or [#ANY_PERMISSIONS]
record ChangeId(long index, int position, String permissions) {
  static final int WHOLE_GROUP = -1;

  /// The client has the result of an ordinary read, presumably with its current permissions.
  private static final String ANY_PERMISSIONS = "any";

  private static final Pattern SYNTAX =
      Pattern.compile("(\\d{1,20})(?:\\.(\\d{1,9}))?(?:-([0-9a-f]{16}|any))?");

  /// @param source the parameter or header, for the error message
  /// @throws org.consulkv.server.ApiException if the text is malformed
  static ChangeId parse(String text, String source) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches() || !GoNumberParser.isUnsigned(parts.group(1))) {
      throw ApiCall.badRequest("Invalid " + source);
    }
    long index = Long.parseUnsignedLong(parts.group(1));
    return new ChangeId(
        index < 0 ? Long.MAX_VALUE : index,
        parts.group(2) == null ? WHOLE_GROUP : Integer.parseInt(parts.group(2)),
        Objects.requireNonNullElse(parts.group(3), ""));
  }

  /// Parses `?index`, which is empty, an id, or the index of an ordinary read.
  static ChangeId ofIndexParameter(String text) {
    ChangeId id = parse(text.isEmpty() ? "0" : text, "index");
    return id.position == WHOLE_GROUP && id.permissions.isEmpty()
        ? new ChangeId(id.index, WHOLE_GROUP, ANY_PERMISSIONS)
        : id;
  }

  boolean wasReadWith(String currentPermissions) {
    return permissions.equals(ANY_PERMISSIONS) || permissions.equals(currentPermissions);
  }

  /// The index up to which the client has all changes.
  long completeIndex() {
    return position == WHOLE_GROUP ? index : index - 1;
  }

  /// Whether a change after [#completeIndex] is new to the client.
  boolean precedes(KvChange change) {
    return change.index() > index || change.position() > position;
  }

  String text() {
    return index
        + (position == WHOLE_GROUP ? "" : "." + position)
        + (permissions.isEmpty() ? "" : "-" + permissions);
  }
}
