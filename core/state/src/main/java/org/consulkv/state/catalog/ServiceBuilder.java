package org.consulkv.state.catalog;

import java.util.List;
import java.util.Map;
import org.consulkv.state.catalog.Service.Address;
import org.consulkv.state.catalog.Service.Weights;
import org.jspecify.annotations.Nullable;

/// Builds a [Service]. By default text is empty, collections are null, numbers are 0 and weights
/// equal.
///
/// Threading: confined to one thread.
public final class ServiceBuilder {
  private String node = "";
  private String id = "";
  private String name = "";
  private String kind = "";
  private @Nullable List<String> tags;
  private String address = "";
  private @Nullable Map<String, Address> taggedAddresses;
  private @Nullable Map<String, String> meta;
  private int port;
  private String socketPath = "";
  private Weights weights = Weights.EQUAL;
  private boolean enableTagOverride;
  private MeshSettings mesh = MeshSettings.NONE;
  private long createIndex;
  private long modifyIndex;

  public ServiceBuilder() {}

  ServiceBuilder(Service from) {
    node = from.node();
    id = from.id();
    name = from.name();
    kind = from.kind();
    tags = from.tags();
    address = from.address();
    taggedAddresses = from.taggedAddresses();
    meta = from.meta();
    port = from.port();
    socketPath = from.socketPath();
    weights = from.weights();
    enableTagOverride = from.enableTagOverride();
    mesh = from.mesh();
    createIndex = from.createIndex();
    modifyIndex = from.modifyIndex();
  }

  public ServiceBuilder node(String value) {
    node = value;
    return this;
  }

  public ServiceBuilder id(String value) {
    id = value;
    return this;
  }

  public ServiceBuilder name(String value) {
    name = value;
    return this;
  }

  public ServiceBuilder kind(String value) {
    kind = value;
    return this;
  }

  public ServiceBuilder tags(@Nullable List<String> value) {
    tags = value;
    return this;
  }

  public ServiceBuilder address(String value) {
    address = value;
    return this;
  }

  public ServiceBuilder taggedAddresses(@Nullable Map<String, Address> value) {
    taggedAddresses = value;
    return this;
  }

  public ServiceBuilder meta(@Nullable Map<String, String> value) {
    meta = value;
    return this;
  }

  public ServiceBuilder port(int value) {
    port = value;
    return this;
  }

  public ServiceBuilder socketPath(String value) {
    socketPath = value;
    return this;
  }

  public ServiceBuilder weights(Weights value) {
    weights = value;
    return this;
  }

  public ServiceBuilder enableTagOverride(boolean value) {
    enableTagOverride = value;
    return this;
  }

  public ServiceBuilder mesh(MeshSettings value) {
    mesh = value;
    return this;
  }

  public Service build() {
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
        createIndex,
        modifyIndex);
  }
}
