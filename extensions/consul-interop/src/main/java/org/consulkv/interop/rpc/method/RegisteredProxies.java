package org.consulkv.interop.rpc.method;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.LongSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.pki.Blake2b;
import org.consulkv.server.discovery.catalog.ProxyJson;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;

/// Remembers the settings of proxies as Consul's agents sent them. An agent registers a service
/// again unless it reads back exactly that, but the state stores a normal form: it has no empty
/// lists, and no upstreams that only come from configuration entries.
///
/// This is a cache. A server that lacks an entry gets it from the registration that the agent
/// repeats once, which changes nothing in the catalog.
///
/// Threading: thread-safe.
final class RegisteredProxies {
  private static final long ENTRY_BYTES = 256;

  private final BoundedCache<Key, String> sent;

  /// A digest of the node, the id and the stored settings, so an entry ends when they change.
  private record Key(Bytes digest) {
    static Key of(String node, String id, Proxy stored) {
      Bytes names = Bytes.utf8(FoldedName.fold(node) + '\0' + FoldedName.fold(id) + '\0');
      return new Key(
          Bytes.owning(
              Blake2b.digest(names.concat(Bytes.owning(ProxyJson.PROXY.bytes(stored))).shared())));
    }
  }

  RegisteredProxies(LongSupplier limitBytes) {
    sent = new BoundedCache<>(limitBytes);
  }

  /// Call it after the registration was accepted.
  ///
  /// @param json the settings as they were sent
  void remember(String node, String id, Proxy stored, String json) {
    long bytes = ENTRY_BYTES + json.length();
    if (sent.fits(bytes)) {
      sent.put(Key.of(node, id, stored), json, bytes);
    }
  }

  /// The JSON of a service's proxy settings, as they were sent if that is known.
  String json(Service service) {
    Proxy stored = service.mesh().proxy();
    String known =
        service.kind().isEmpty() ? null : sent.get(Key.of(service.node(), service.id(), stored));
    return known == null ? new String(ProxyJson.PROXY.bytes(stored), UTF_8) : known;
  }
}
