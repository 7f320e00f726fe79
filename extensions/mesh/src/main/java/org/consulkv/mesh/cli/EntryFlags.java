package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.PercentEncoding;

/// The flags that name one configuration entry.
record EntryFlags(Flag kind, Flag name) {
  static final String NO_KIND = "Must specify the -kind parameter";

  static EntryFlags declare(FlagSet flags) {
    return new EntryFlags(
        flags.string("kind", "KIND", "Kind of the entry, such as service-defaults; required"),
        flags.string("name", "NAME", "Name of the entry; required"));
  }

  /// The error about a missing flag; empty if there is none.
  String missingFlag() {
    if (kind.text().isEmpty()) {
      return NO_KIND;
    }
    return name.text().isEmpty() ? "Must specify the -name parameter" : "";
  }

  String path() {
    return path(kind.text(), name.text());
  }

  static String path(String kind, String name) {
    return "/v1/config/" + PercentEncoding.key(kind) + "/" + PercentEncoding.segment(name);
  }

  /// The entry in messages.
  String label() {
    return kind.text() + "/" + name.text();
  }

  /// Returns a hint if the agent has rejected a request, and the kind of entry is an unusual one.
  static List<String> hintsOnKind(String kind, FailureKind failure) {
    boolean isRejected =
        failure == FailureKind.BAD_REQUEST
            || failure == FailureKind.REFUSED
            || failure == FailureKind.EXCLUDED;
    return isRejected && !kind.matches("service-defaults|proxy-defaults|service-intentions")
        ? List.of("The usual kinds are service-defaults, proxy-defaults and service-intentions.")
        : List.of();
  }
}
