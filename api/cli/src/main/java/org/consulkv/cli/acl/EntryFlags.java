package org.consulkv.cli.acl;

import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;
import org.jspecify.annotations.Nullable;

/// The flags that select an entry of the ACL system by its id or name.
final class EntryFlags {
  private final AclKind kind;
  private final @Nullable Flag id;
  private final @Nullable Flag accessorId;
  private final @Nullable Flag name;

  EntryFlags(FlagSet flags, AclKind kind) {
    this.kind = kind;
    id =
        kind == AclKind.AUTH_METHOD
            ? null
            : flags.string(
                "id", "ID", "Selects the " + kind.label() + " by its ID or an ID prefix");
    accessorId =
        kind == AclKind.TOKEN
            ? flags.string(
                "accessor-id", "ID", "Selects the token like -id; use only one of the two")
            : null;
    name =
        kind == AclKind.AUTH_METHOD || kind.hasName()
            ? flags.string("name", "NAME", "Selects the " + kind.label() + " by its name")
            : null;
  }

  boolean isById() {
    return !id().isEmpty();
  }

  private String id() {
    String given = id == null ? "" : id.text();
    if (accessorId == null || !accessorId.isSet()) {
      return given;
    }
    if (!given.isEmpty()) {
      throw new CommandError("Cannot combine -id with -accessor-id");
    }
    return accessorId.text();
  }

  String name() {
    return name == null ? "" : name.text();
  }

  /// The error about a missing flag; empty if there is none.
  String missingFlag() {
    if (isById() || !name().isEmpty()) {
      return "";
    }
    return kind.hasName()
        ? "Must specify either the -id or -name parameters"
        : "Must specify the -" + (id == null ? "name" : "id") + " parameter";
  }

  /// The id of the entry.
  String find(Client client) {
    if (isById()) {
      return kind.idOf(client, id());
    }
    return kind == AclKind.AUTH_METHOD ? name() : kind.idOfName(client, name());
  }
}
