package org.consulkv.state.connect;

import java.util.Optional;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.radix.WatchSet;

/// Applies changes to the certificate authority for services.
public final class ServiceCaApply {
  private ServiceCaApply() {}

  public static Outcome apply(Transaction txn, ServiceCaCommand command) {
    return switch (command) {
      case ServiceCaCommand.Replace(ServiceCa ca) -> replace(txn, ca);
    };
  }

  private static Outcome replace(Transaction txn, ServiceCa ca) {
    Optional<ServiceCa> before = ServiceCaTable.get(txn, WatchSet.NONE).value();
    if (before.map(ServiceCa::modifyIndex).orElse(0L) != ca.modifyIndex()) {
      return new ServiceCaOutcome.StaleIndex();
    }
    long created = before.map(ServiceCa::createIndex).orElse(txn.index());
    var stored =
        new ServiceCa(ca.trustDomain(), ca.config(), ca.roots(), ca.signer(), created, txn.index());
    txn.put(ServiceCaTable.TABLE, stored);
    return new ServiceCaOutcome.Stored(stored);
  }
}
