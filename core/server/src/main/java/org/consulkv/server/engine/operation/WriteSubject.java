package org.consulkv.server.engine.operation;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;

/// A thing that a write changes. Two writes of a token keep their order if they have a subject in
/// common that one of them gives up (ADR 0900). Subjects form a tree: a node includes its
/// instances, and a session its locks.
///
/// @param path each part ends with a slash, so that a subject includes those that start with it
/// @param isGivenUp whether the write removes it, releases it, or takes it out of discovery
public record WriteSubject(String path, boolean isGivenUp) {
  /// For a write to the catalog that is too long to be examined.
  public static final WriteSubject ANY_NODE = new WriteSubject("node/", false);

  /// For a write of a lock that is too long to be examined.
  public static final WriteSubject ANY_SESSION = new WriteSubject("session/", false);

  private static final int MAX_PART_CHARS = 128;

  public static WriteSubject node(String name) {
    return ANY_NODE.child(FoldedName.fold(name));
  }

  public static WriteSubject instance(String node, String id) {
    return ofNode(node, "/instance/", id);
  }

  public static WriteSubject check(String node, String id) {
    return ofNode(node, "/check/", id);
  }

  /// Builds the path in one step, because every registration needs it.
  private static WriteSubject ofNode(String node, String kind, String id) {
    return new WriteSubject(
        ANY_NODE.path + part(FoldedName.fold(node)) + kind + part(FoldedName.fold(id)) + "/",
        false);
  }

  /// @param serviceId empty for the node itself
  public static WriteSubject maintenance(String node, String serviceId, boolean enable) {
    return instance(node, serviceId).child("maintenance").givenUpIf(enable);
  }

  public static WriteSubject session(String id) {
    return ANY_SESSION.child(FoldedName.fold(id));
  }

  public static WriteSubject key(Key key) {
    return new WriteSubject("key/", false).child(key.toString());
  }

  /// It does not name the key, so that a release never waits for other contenders.
  public static WriteSubject acquisition(Key key, String session) {
    return session(session).child(key.toString());
  }

  /// It also sets the value, so it follows plain writes of the key, but not the releases of others.
  public static List<WriteSubject> release(Key key, String session) {
    return List.of(
        key(key).child(FoldedName.fold(session)).givenUp(), acquisition(key, session).givenUp());
  }

  public static List<WriteSubject> of(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.Register register -> {
        String node = register.node().name();
        List<WriteSubject> all = new ArrayList<>();
        all.add(register.service().map(it -> of(node, it)).orElseGet(() -> instance(node, "")));
        for (Check check : register.checks()) {
          all.add(of(node, check));
        }
        yield all;
      }
      case CatalogCommand.Deregister(String node, String serviceId, String checkId, String _) ->
          List.of(removal(node, serviceId, checkId));
    };
  }

  /// The instance if it is named, otherwise the check, otherwise the node.
  public static WriteSubject removal(String node, String serviceId, String checkId) {
    if (!serviceId.isEmpty()) {
      return instance(node, serviceId).givenUp();
    }
    return (checkId.isEmpty() ? node(node) : check(node, checkId)).givenUp();
  }

  public static List<WriteSubject> of(TxnCommand transaction) {
    List<WriteSubject> all = new ArrayList<>();
    for (TxnOp part : transaction.operations()) {
      if (part.writes()) {
        all.addAll(of(part));
      }
    }
    return all;
  }

  private static List<WriteSubject> of(TxnOp part) {
    return switch (part) {
      case TxnOp.KvOp op ->
          switch (op.verb()) {
            case LOCK -> List.of(acquisition(op.key(), op.session()));
            case UNLOCK -> release(op.key(), op.session());
            default -> List.of(key(op.key()));
          };
      case TxnOp.NodeOp(CatalogVerb verb, var node) ->
          List.of(deletes(verb) ? node(node.name()).givenUp() : instance(node.name(), ""));
      case TxnOp.ServiceOp(CatalogVerb verb, Service service) ->
          List.of(of(service.node(), service).givenUpIf(deletes(verb)));
      case TxnOp.CheckOp(CatalogVerb verb, Check check) ->
          List.of(of(check.node(), check).givenUpIf(deletes(verb)));
      case TxnOp.UnknownVerb _ -> List.of();
    };
  }

  private static WriteSubject of(String node, Service service) {
    return instance(node, service.id().isEmpty() ? service.name() : service.id());
  }

  private static WriteSubject of(String node, Check check) {
    return check(node, check.id().isEmpty() ? check.name() : check.id())
        .givenUpIf(check.status().equals(Check.CRITICAL));
  }

  /// Whether the verb removes its row.
  public static boolean deletes(CatalogVerb verb) {
    return verb == CatalogVerb.DELETE || verb == CatalogVerb.DELETE_CAS;
  }

  /// Those that the leader orders too. A value takes nothing, and most writes set only one.
  public static List<WriteSubject> withoutValues(TxnCommand transaction) {
    List<WriteSubject> all = new ArrayList<>();
    for (TxnOp part : transaction.operations()) {
      if (part.writes() && !(part instanceof TxnOp.KvOp op && op.session().isEmpty())) {
        all.addAll(of(part));
      }
    }
    all.removeIf(it -> it.path.startsWith("key/"));
    return all;
  }

  /// The part of an instance that belongs to one process, which cannot give up that of another.
  ///
  /// @param registrant 0 for the whole instance
  public WriteSubject heldBy(long registrant) {
    return registrant == 0 ? this : child(Long.toString(registrant));
  }

  /// For an agent, whose clients write to several datacenters.
  public WriteSubject in(String datacenter) {
    return new WriteSubject(part(FoldedName.fold(datacenter)) + "/" + path, isGivenUp);
  }

  public WriteSubject givenUp() {
    return givenUpIf(true);
  }

  /// Its own path, and those of the subjects that include it.
  public List<String> lineage() {
    List<String> paths = new ArrayList<>();
    for (int end = path.indexOf('/') + 1; end > 0; end = path.indexOf('/', end) + 1) {
      paths.add(path.substring(0, end));
    }
    return paths;
  }

  private WriteSubject givenUpIf(boolean condition) {
    return condition ? new WriteSubject(path, true) : this;
  }

  private WriteSubject child(String name) {
    return new WriteSubject(path + part(name) + "/", isGivenUp);
  }

  /// Long names are shortened. Two that become equal only order their writes needlessly.
  private static String part(String name) {
    String part =
        name.length() <= MAX_PART_CHARS
            ? name
            : name.substring(0, MAX_PART_CHARS) + name.hashCode();
    return part.replace('/', '\0');
  }
}
