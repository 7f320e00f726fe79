package org.consulkv.mesh.ca;

import org.consulkv.state.configentry.ConfigValue.Fields;

/// The settings of the certificate authority, as clients read and write them.
///
/// @param force as in [ServiceAuthority#configure]; not stored
public record CaConfiguration(
    String provider, Fields config, boolean force, long createIndex, long modifyIndex) {}
