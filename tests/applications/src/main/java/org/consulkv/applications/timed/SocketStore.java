package org.consulkv.applications.timed;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A bare socket to our servers. It sends the requests of our client, and parses no JSON.
///
/// Threading: one call at a time, so each thread has its own.
final class SocketStore implements Store {
  private static final byte[] EMPTY = {};
  private static final String VALUE = "\"Value\":\"";

  private final BareConnection connection;

  SocketStore(Target target) throws IOException, GeneralSecurityException {
    connection =
        new BareConnection(target, target.isSecure() ? tls(target) : SocketFactory.getDefault());
  }

  private static SocketFactory tls(Target target) throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream file = Files.newInputStream(target.authority())) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  @Override
  public void put(String key, byte[] value) throws IOException {
    connection.call("PUT /v1/kv/" + key, value);
  }

  @Override
  public int read(String key) throws IOException {
    return connection.call("GET /v1/kv/" + key + "?consistent", EMPTY).length();
  }

  @Override
  public int list(String folder) throws IOException {
    return count(connection.call("GET /v1/kv/" + folder + "/?keys", EMPTY), folder);
  }

  @Override
  public int lookUp(String service) throws IOException {
    return count(
        connection.call("GET /v1/health/service/" + service + "?passing", EMPTY), "\"Checks\"");
  }

  private static int count(String text, String part) {
    int count = 0;
    for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) {
      count++;
    }
    return count;
  }

  /// The watch takes the connection, and its end closes it.
  @Override
  public Ending watch(String key, Consumer<byte[]> listener) {
    var ended = new AtomicBoolean();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            while (!ended.get()) {
              String answer =
                  connection.call("GET /v1/kv/" + key + "?index=" + connection.index(), EMPTY);
              int start = answer.indexOf(VALUE) + VALUE.length();
              listener.accept(
                  Base64.getDecoder().decode(answer.substring(start, answer.indexOf('"', start))));
            }
          } catch (IOException e) {
            if (!ended.get()) {
              throw new UncheckedIOException(e);
            }
          }
        });
    return () -> {
      ended.set(true);
      close();
    };
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
