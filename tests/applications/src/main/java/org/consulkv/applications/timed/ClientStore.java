package org.consulkv.applications.timed;

import java.util.function.Consumer;
import org.consulkv.client.Consistency;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Kv;

/// Our client, through the API that 2.3 has too.
final class ClientStore implements Store {
  private final ConsulClient client;
  private final Kv current;

  ClientStore(Target target) {
    ConsulClient.Builder builder = ConsulClient.builder(target.url());
    if (target.isSecure()) {
      builder = builder.caCertificates(target.authority()).token(target.secret());
    }
    client = builder.build();
    current = client.kv().withConsistency(Consistency.CONSISTENT);
  }

  @Override
  public void put(String key, byte[] value) {
    client.kv().put(key, value);
  }

  @Override
  public int read(String key) {
    return current.get(key).orElseThrow().bytes().length;
  }

  @Override
  public int list(String folder) {
    return client.kv().keys(folder + "/").size();
  }

  @Override
  public Ending watch(String key, Consumer<byte[]> listener) {
    return client.kv().watch(key, entry -> entry.ifPresent(it -> listener.accept(it.bytes())))
        ::close;
  }

  @Override
  public int lookUp(String service) {
    return client.services().healthy(service).size();
  }

  @Override
  public Ending lock(String key) throws InterruptedException {
    return client.locks().acquire(key)::close;
  }

  @Override
  public void close() {
    client.close();
  }
}
