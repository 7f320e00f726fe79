package org.consulkv.cache.view;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.jspecify.annotations.Nullable;

/// The commands that the tests of views commit.
public final class Writes {
  public static final String EVERYTHING =
      "node_prefix \"\" { policy = \"read\" } service_prefix \"\" { policy = \"read\" }"
          + " key_prefix \"\" { policy = \"read\" }";

  private Writes() {}

  /// Token `n` has the secret `token-n`, and the policy `n` with the same id.
  static AclId id(int token) {
    return new AclId(new UUID(1, token));
  }

  public static String secret(int token) {
    return "token-" + token;
  }

  public static Policy policy(int token, String rules) {
    return new Policy(id(token), "policy-" + token, "", rules, List.of(), 0, 0);
  }

  public static Command token(int token, @Nullable Instant expiry) {
    return new AclCommand.Create(
        new Token(
            id(token),
            secret(token),
            "",
            List.of(),
            Grants.of(id(token)),
            false,
            "",
            "",
            Instant.EPOCH,
            expiry,
            0,
            0));
  }

  public static Command put(String key, String value) {
    return new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0);
  }

  /// Lets a key name one check.
  static Command bind(String key, String node, String check) {
    return new ExtendedKvCommand.Bind(
        Key.of(key), new Binding(List.of(new Binding.CheckRef(node, check)), null, Duration.ZERO));
  }

  static Node node(String name, String address) {
    return new Node("", name, address, "dc1", null, null, Locality.NONE, 0, 0);
  }

  /// Registers an instance with one check.
  public static Command instance(String node, String id, String service, String status) {
    return new CatalogCommand.Register(
        node(node, "10.0.0.1"),
        true,
        Optional.of(Service.of(node, id, service, 80)),
        List.of(check(node, id, "check-" + id, status)));
  }

  /// @param service empty for a check of the node
  static Check check(String node, String service, String id, String status) {
    return new Check(
        node,
        id,
        id,
        status,
        "",
        "",
        service,
        "",
        null,
        "",
        "",
        "",
        0,
        Check.Definition.NONE,
        0,
        0);
  }
}
