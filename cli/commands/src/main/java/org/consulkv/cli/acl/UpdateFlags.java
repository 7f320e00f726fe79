package org.consulkv.cli.acl;

import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.protocol.json.JsonObject;

/// The flags for updating an entry: its id, and whether fields that are not given keep their
/// values.
public final class UpdateFlags {
  private final AclKind kind;
  private final Flag id;
  private final Flag noMerge;

  public UpdateFlags(FlagSet flags, AclKind kind) {
    this.kind = kind;
    id = flags.string("id", "ID", "Selects the " + kind.label() + " by its ID or an ID prefix");
    noMerge = flags.toggle("no-merge", "Clears the fields that you do not specify");
  }

  public boolean hasId() {
    return !id.text().isEmpty();
  }

  public boolean merges() {
    return !noMerge.isOn();
  }

  /// Returns the stored entry.
  public JsonObject stored(Client client) {
    return kind.read(client, kind.idOf(client, id.text()));
  }

  /// Returns the entry to apply the changes to: the stored one, or only its id and name.
  ///
  /// @param name the name of the entry if its id was not given
  JsonObject base(Client client, String name) {
    JsonObject stored = hasId() ? stored(client) : kind.read(client, kind.idOfName(client, name));
    return merges()
        ? stored
        : new JsonObject().put("ID", stored.text("ID")).put("Name", stored.text("Name"));
  }
}
