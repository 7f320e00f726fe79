package org.consulkv.mesh.cli;

import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;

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
    return "/v1/config/" + PercentEncoding.key(kind) + "/" + PercentEncoding.key(name);
  }

  /// The entry in messages.
  String label() {
    return kind.text() + "/" + name.text();
  }
}
