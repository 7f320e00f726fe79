package org.consulkv.cli.acl;

import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;

/// The flags that select an entry of the ACL system by its id or name.
final class EntryFlags {
  private final AclKind kind;
  private final Flag id;
  private final Flag accessorId;
  private final Flag name;

  EntryFlags(FlagSet flags, AclKind kind) {
    this.kind = kind;
    id =
        flags
            .when(kind != AclKind.AUTH_METHOD)
            .string("id", "ID", "Selects the " + kind.label() + " by its ID or an ID prefix");
    accessorId =
        flags
            .when(kind == AclKind.TOKEN)
            .string("accessor-id", "ID", "Selects the token like -id; use only one of the two");
    name =
        flags
            .when(kind == AclKind.AUTH_METHOD || kind.hasName())
            .string("name", "NAME", "Selects the " + kind.label() + " by its name");
  }

  boolean isById() {
    return !id().isEmpty();
  }

  private String id() {
    if (accessorId.isSet() && !id.text().isEmpty()) {
      throw new CommandError("Cannot combine -id with -accessor-id");
    }
    return (accessorId.isSet() ? accessorId : id).text();
  }

  String name() {
    return name.text();
  }

  /// The error about a missing flag; empty if there is none.
  String missingFlag() {
    if (isById() || !name().isEmpty()) {
      return "";
    }
    return kind.hasName()
        ? "Must specify either the -id or -name parameters"
        : "Must specify the -" + (kind == AclKind.AUTH_METHOD ? "name" : "id") + " parameter";
  }

  /// The id of the entry.
  String find(Client client) {
    if (isById()) {
      return kind.idOf(client, id());
    }
    return kind == AclKind.AUTH_METHOD ? name() : kind.idOfName(client, name());
  }
}
