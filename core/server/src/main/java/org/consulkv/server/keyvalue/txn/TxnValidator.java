package org.consulkv.server.keyvalue.txn;

import java.util.Optional;
import org.consulkv.server.discovery.catalog.RegistrationValidator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnOp;

/// Checks the operations of a transaction like requests of their own.
final class TxnValidator {
  private TxnValidator() {}

  /// Returns Consul's error message; empty if the operation is valid.
  static Optional<String> fault(TxnOp operation) {
    try {
      switch (operation) {
        case TxnOp.KvOp kv -> requireKey(kv.verb(), kv.key());
        case TxnOp.NodeOp node when node.writes() -> requireNode(node.node());
        case TxnOp.ServiceOp service when service.writes() ->
            requireService(service.verb(), service.service());
        case TxnOp.CheckOp check when stores(check.verb()) ->
            RegistrationValidator.requireCheckId(check.check());
        case TxnOp.NodeOp _, TxnOp.ServiceOp _, TxnOp.CheckOp _, TxnOp.UnknownVerb _ -> {}
      }
      return Optional.empty();
    } catch (ApiException refused) {
      return Optional.of(String.valueOf(refused.getMessage()));
    }
  }

  /// Only operations on a prefix may have an empty key.
  private static void requireKey(KvVerb verb, Key key) {
    if (key.encoded().isEmpty() && !verb.isOfTree()) {
      throw ApiException.refused("Must provide key");
    }
  }

  private static void requireNode(Node node) {
    if (node.name().isEmpty()) {
      throw ApiException.refused("Must provide node");
    }
    RegistrationValidator.requireNodeId(node);
  }

  private static void requireService(CatalogVerb verb, Service service) {
    if (service.name().isEmpty()) {
      throw ApiException.refused("Must provide service name with ID");
    }
    if (stores(verb)) {
      RegistrationValidator.requireService(service);
    }
  }

  private static boolean stores(CatalogVerb verb) {
    return verb == CatalogVerb.SET || verb == CatalogVerb.CAS;
  }
}
