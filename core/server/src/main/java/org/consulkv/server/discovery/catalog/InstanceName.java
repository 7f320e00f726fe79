package org.consulkv.server.discovery.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// The names that identify an instance, as they are spelled.
public record InstanceName(String node, String serviceId) {
  public static InstanceName of(Health instance) {
    return new InstanceName(instance.node().name(), instance.service().id());
  }

  /// Returns an id that sorts like that of a [ServiceSubject], and keeps the spelling.
  static Bytes encode(Health instance) {
    byte[] order = ServiceSubject.idOf(instance.service()).shared();
    byte[] node = instance.node().name().getBytes(UTF_8);
    byte[] service = instance.service().id().getBytes(UTF_8);
    var id = ByteBuffer.allocate(order.length + node.length + service.length + 2 * Integer.BYTES);
    id.put(order).put(node).put(service).putInt(node.length).putInt(service.length);
    return Bytes.owning(id.array());
  }

  /// The reverse of [#encode].
  public static InstanceName decode(Bytes encoded) {
    byte[] id = encoded.shared();
    int end = id.length - 2 * Integer.BYTES;
    ByteBuffer lengths = ByteBuffer.wrap(id).position(end);
    int node = lengths.getInt();
    int service = lengths.getInt();
    return new InstanceName(
        new String(id, end - service - node, node, UTF_8),
        new String(id, end - service, service, UTF_8));
  }
}
