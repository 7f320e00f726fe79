package org.consulkv.state.connect;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.WatchSet;

/// The table with the certificate authority for services, which has at most one row.
public final class ServiceCaTable {
  private static final String ONLY = "ca";
  private static final Index<ServiceCa, String> ID = Index.unique("id", _ -> ONLY, Bytes::utf8);

  public static final Table<ServiceCa> TABLE =
      Table.of(20, ServiceCaCodec.SERVICE_CA, ServiceCa::modifyIndex, ID);

  private ServiceCaTable() {}

  /// The authority; empty until it is first needed.
  public static Indexed<Optional<ServiceCa>> get(StateView view, WatchSet watches) {
    return view.indexed(view.lastIndex(TABLE), view.first(ID, ONLY, watches));
  }
}
