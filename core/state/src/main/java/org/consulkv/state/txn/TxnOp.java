package org.consulkv.state.txn;

import java.time.Duration;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// One operation of a transaction.
public sealed interface TxnOp {

  /// Whether the operation can change the state.
  boolean writes();

  /// An operation on a key.
  ///
  /// @param index the expected ModifyIndex or fencing number, for verbs that compare it
  /// @param session the session as the client wrote it; may be empty
  /// @param ttl zero for none
  /// @param binding null to keep the checks that the key has
  record KvOp(
      KvVerb verb,
      Key key,
      Bytes value,
      long flags,
      long index,
      String session,
      Duration ttl,
      @Nullable Binding binding)
      implements TxnOp {
    public KvOp(
        KvVerb verb, Key key, Bytes value, long flags, long index, String session, Duration ttl) {
      this(verb, key, value, flags, index, session, ttl, null);
    }

    public KvOp(KvVerb verb, Key key, Bytes value, long flags, long index, String session) {
      this(verb, key, value, flags, index, session, Duration.ZERO);
    }

    public KvOp withBinding(Binding other) {
      return new KvOp(verb, key, value, flags, index, session, ttl, other);
    }

    boolean startsTtl() {
      return verb == KvVerb.RENEW || !ttl.isZero();
    }

    @Override
    public boolean writes() {
      return verb.writes();
    }
  }

  /// An operation on a node. Its `modifyIndex` is the expected one, for verbs that compare it.
  record NodeOp(CatalogVerb verb, Node node) implements TxnOp {
    @Override
    public boolean writes() {
      return verb.writes();
    }
  }

  /// An operation on a service. Its `modifyIndex` is the expected one, for verbs that compare it.
  record ServiceOp(CatalogVerb verb, Service service) implements TxnOp {
    @Override
    public boolean writes() {
      return verb.writes();
    }
  }

  /// An operation on a check. Its `modifyIndex` is the expected one, for verbs that compare it.
  record CheckOp(CatalogVerb verb, Check check) implements TxnOp {
    @Override
    public boolean writes() {
      return verb.writes();
    }
  }

  /// An operation with an unknown verb. It always fails.
  ///
  /// @param kind `KV`, `Node`, `Service` or `Check`
  record UnknownVerb(String kind, String verb) implements TxnOp {
    /// As in Consul, where this decides the format of the response.
    @Override
    public boolean writes() {
      return !kind.equals("KV");
    }
  }
}
