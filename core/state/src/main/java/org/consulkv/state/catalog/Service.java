package org.consulkv.state.catalog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.state.HeapSize;
import org.consulkv.state.ImmutableCopies;
import org.jspecify.annotations.Nullable;

/// A service instance on a node.
///
/// @param node the node's name
/// @param id unique on the node
/// @param name name of the service that this is an instance of
/// @param kind `connect-proxy`, …; empty for an ordinary service
/// @param tags null if not given
/// @param taggedAddresses null if not given
/// @param meta null if not given
/// @param mesh its settings for the service mesh
public record Service(
    String node,
    String id,
    String name,
    String kind,
    @Nullable List<String> tags,
    String address,
    @Nullable Map<String, Address> taggedAddresses,
    @Nullable Map<String, String> meta,
    int port,
    String socketPath,
    Weights weights,
    boolean enableTagOverride,
    MeshSettings mesh,
    long createIndex,
    long modifyIndex) {

  /// The kind of a proxy for another service.
  public static final String PROXY = "connect-proxy";

  public static final String INGRESS_GATEWAY = "ingress-gateway";
  public static final String TERMINATING_GATEWAY = "terminating-gateway";
  public static final String MESH_GATEWAY = "mesh-gateway";

  /// Where a service accepts connections.
  public record Address(String address, int port) {}

  /// Weights in DNS answers, by the status of the checks.
  public record Weights(int passing, int warning) {
    public static final Weights EQUAL = new Weights(1, 1);
  }

  public Service {
    tags = ImmutableCopies.copy(tags);
    taggedAddresses = ImmutableCopies.ordered(taggedAddresses);
    meta = ImmutableCopies.ordered(meta);
  }

  /// An instance outside the service mesh.
  public Service(
      String node,
      String id,
      String name,
      String kind,
      @Nullable List<String> tags,
      String address,
      @Nullable Map<String, Address> taggedAddresses,
      @Nullable Map<String, String> meta,
      int port,
      String socketPath,
      Weights weights,
      boolean enableTagOverride,
      long createIndex,
      long modifyIndex) {
    this(
        node,
        id,
        name,
        kind,
        tags,
        address,
        taggedAddresses,
        meta,
        port,
        socketPath,
        weights,
        enableTagOverride,
        MeshSettings.NONE,
        createIndex,
        modifyIndex);
  }

  /// An instance with only a name and a port.
  public static Service of(String node, String id, String name, int port) {
    return new Service(
        node, id, name, "", null, "", null, null, port, "", Weights.EQUAL, false, 0, 0);
  }

  /// The service that mesh clients reach through this instance: its own if it is mesh-native, the
  /// destination if it is a proxy, otherwise none.
  Optional<String> connectName() {
    if (mesh.connectNative()) {
      return Optional.of(name);
    }
    return kind.equals(PROXY)
        ? Optional.of(mesh.proxy().destinationServiceName())
        : Optional.empty();
  }

  /// The memory of the name and the tags, which each check of the service copies.
  public long bytesPerCheck() {
    return HeapSize.of(name) + HeapSize.of(tags);
  }

  public ServiceBuilder toBuilder() {
    return new ServiceBuilder(this);
  }

  public Service withId(String newId) {
    return toBuilder().id(newId).build();
  }

  public Service withMesh(MeshSettings newMesh) {
    return toBuilder().mesh(newMesh).build();
  }

  public Service withWeights(Weights newWeights) {
    return toBuilder().weights(newWeights).build();
  }

  public Service withAddress(Address other) {
    return new Service(
        node,
        id,
        name,
        kind,
        tags,
        other.address(),
        taggedAddresses,
        meta,
        other.port(),
        socketPath,
        weights,
        enableTagOverride,
        mesh,
        createIndex,
        modifyIndex);
  }

  public Service withIndexes(long created, long modified) {
    return new Service(
        node,
        id,
        name,
        kind,
        tags,
        address,
        taggedAddresses,
        meta,
        port,
        socketPath,
        weights,
        enableTagOverride,
        mesh,
        created,
        modified);
  }
}
