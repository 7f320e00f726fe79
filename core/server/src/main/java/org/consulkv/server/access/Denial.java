package org.consulkv.server.access;

import org.consulkv.server.error.ErrorKind;

/// A permission that a caller lacks.
///
/// @param name the name or prefix of the resource; empty if it has none, or all are concerned
/// @param kind [ErrorKind#FORBIDDEN], except where Consul's clients expect another status
/// @param message for the client
public record Denial(
    Resource resource, Access access, String name, ErrorKind kind, String message) {
  /// The phrase that programs search for in an error.
  public static final String PHRASE = "Permission denied";

  public Denial(Resource resource, Access access, String name) {
    this(resource, access, name, ErrorKind.FORBIDDEN, PHRASE);
  }
}
