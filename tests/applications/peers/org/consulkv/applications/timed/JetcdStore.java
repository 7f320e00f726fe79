package org.consulkv.applications.timed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.IOException;
import java.util.function.Consumer;

/// jetcd on etcd. The locks of a client share a lease, which outlasts any run.
final class JetcdStore implements Store {
  private static final long LEASE_SECONDS = 86_400;

  private final Client client;
  private final long lease;

  JetcdStore(Target target) throws IOException {
    ClientBuilder builder = Client.builder().endpoints(target.url());
    if (target.isSecure()) {
      builder
          .sslContext(tls -> tls.trustManager(target.authority().toFile()))
          .user(bytes("bench"))
          .password(bytes(target.secret()));
    }
    client = builder.build();
    lease = client.getLeaseClient().grant(LEASE_SECONDS).join().getID();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Override
  public void put(String key, byte[] value) {
    client.getKVClient().put(bytes(key), ByteSequence.from(value)).join();
  }

  @Override
  public int read(String key) {
    return client
        .getKVClient()
        .get(bytes(key))
        .join()
        .getKvs()
        .getFirst()
        .getValue()
        .getBytes()
        .length;
  }

  @Override
  public int list(String folder) {
    GetOption names = GetOption.builder().isPrefix(true).withKeysOnly(true).build();
    return client.getKVClient().get(bytes(folder + "/"), names).join().getKvs().size();
  }

  @Override
  public Ending watch(String key, Consumer<byte[]> listener) {
    long last = client.getKVClient().get(bytes(key)).join().getKvs().getFirst().getModRevision();
    Consumer<WatchResponse> events =
        response ->
            response
                .getEvents()
                .forEach(it -> listener.accept(it.getKeyValue().getValue().getBytes()));
    return client
            .getWatchClient()
            .watch(bytes(key), WatchOption.builder().withRevision(last).build(), events)
        ::close;
  }

  @Override
  public Ending lock(String key) {
    ByteSequence held = client.getLockClient().lock(bytes(key), lease).join().getKey();
    return () -> client.getLockClient().unlock(held).join();
  }

  @Override
  public void close() {
    client.close();
  }
}
