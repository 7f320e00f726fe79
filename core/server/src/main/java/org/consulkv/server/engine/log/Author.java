package org.consulkv.server.engine.log;

/// The origin of a command, as the key history stores it.
///
/// @param accessor that of the caller's token; empty if there is none
/// @param name describes the token to people, also after it is deleted; may be empty
/// @param message the reason that the caller gave, or empty
public record Author(String accessor, String name, String message) {
  static final Author NONE = new Author("", "", "");
}
