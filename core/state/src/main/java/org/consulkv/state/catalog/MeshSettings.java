package org.consulkv.state.catalog;

/// The settings of a service for the service mesh.
///
/// @param connectNative whether the service implements the mesh's protocol itself
/// @param proxy the proxy's configuration, if the service is one
public record MeshSettings(boolean connectNative, Proxy proxy) {
  public static final MeshSettings NONE = new MeshSettings(false, Proxy.NONE);
}
