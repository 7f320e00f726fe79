package org.consulkv.mesh.configentry;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.StateView;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.radix.WatchSet;

/// Checks defaults with `MutualTLSMode = "permissive"`, whose proxies accept connections to which
/// no intention applies. An entry may change to that mode only while the entry `mesh` allows it,
/// and may keep it afterwards.
///
/// Like [ExternalServices], this is checked before an entry is proposed.
final class PermissiveMode {
  private static final String ALLOWED = "AllowEnablingPermissiveMutualTLS";

  private PermissiveMode() {}

  /// @throws ApiException if the entry must not be written
  static void requireAllowed(StateView state, ConfigEntry written) {
    if (isPermissive(written.data())
        && !isPermissive(stored(state, written.kind(), written.name()))
        && !new ConfigValue.Flag(true)
            .equals(stored(state, ConfigKinds.MESH, ConfigKinds.MESH).get(ALLOWED))) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "cannot set MutualTLSMode=permissive; first set " + ALLOWED + " in the entry mesh");
    }
  }

  private static boolean isPermissive(Fields entry) {
    return entry.text("MutualTLSMode").equals("permissive");
  }

  private static Fields stored(StateView state, String kind, String name) {
    return ConfigQueries.get(state, WatchSet.NONE, kind, name)
        .value()
        .map(ConfigEntry::data)
        .orElse(Fields.NONE);
  }
}
