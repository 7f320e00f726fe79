package org.consulkv.client;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// The certificate of a service and the roots of its cluster, for mutual TLS. Both are watched, so
/// existing contexts use renewed certificates and new roots.
///
/// In an outage, the last certificate and roots remain.
///
/// ```java
/// try (ServiceIdentity web = consul.identity("web")) {
///   HttpClient http = HttpClient.newBuilder().sslContext(web.clientContext("prices")).build();
///   HttpRequest request = HttpRequest.newBuilder(URI.create("https://10.0.0.7:8443/")).build();
///   System.out.println(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
/// }
/// ```
///
/// Threading: thread-safe.
public final class ServiceIdentity implements AutoCloseable {
  private final Agents transport;
  private final String service;
  private final LeafKeyManager keys;
  private final Subscription rootsWatch;
  private final Subscription leafWatch;
  private volatile PeerTrustManager.@Nullable Roots roots;

  ServiceIdentity(Reads reads, String service) {
    String leaf =
        "/v1/agent/connect/ca/leaf/"
            + PercentEncoding.segment(Arguments.requireText("the service", service));
    this.transport = reads.transport();
    this.service = service;
    keys = new LeafKeyManager();
    rootsWatch =
        reads.watch(
            transport.get("/v1/agent/connect/ca/roots"),
            json -> PeerTrustManager.Roots.of(JsonObject.expect(json)),
            newer -> roots = newer);
    try {
      leafWatch =
          reads.watch(
              transport.get(leaf),
              json -> LeafKeyManager.Leaf.of(JsonObject.expect(json)),
              keys::update);
    } catch (Throwable e) {
      rootsWatch.close();
      throw e;
    }
  }

  /// Returns a context that accepts only callers which the intentions allow. Each handshake blocks
  /// for one request to the agent, and fails if that fails.
  ///
  /// The server must call `setNeedClientAuth(true)`, and callers must use TLS 1.3; otherwise the
  /// handshake fails.
  ///
  /// This method does not block. While no agent is reachable, open connections continue and new
  /// ones fail.
  ///
  /// @throws IllegalStateException if the JVM does not support TLS 1.3
  public SSLContext serverContext() {
    return context(true, this::authorize);
  }

  /// Returns a context that connects only to instances of a service. The name in the certificate
  /// replaces the check of the host name.
  ///
  /// Neither this method nor a handshake contacts an agent, so it works in an outage until the
  /// certificate expires.
  ///
  /// @throws IllegalStateException if the JVM does not support TLS 1.3
  public SSLContext clientContext(String destination) {
    return context(
        false,
        (peer, _) -> {
          if (!peer.service().equals(destination)) {
            throw new CertificateException(
                "expected the service " + destination + ", but the server is " + peer.uri());
          }
        });
  }

  /// Returns the current certificate of this service, and in an outage the last one. Does not
  /// block.
  public X509Certificate certificate() {
    return keys.certificate();
  }

  /// Stops the renewal. Existing contexts work until the certificate expires. It does not wait for
  /// an agent, and does not throw.
  @Override
  public void close() {
    leafWatch.close();
    rootsWatch.close();
  }

  private void authorize(PeerTrustManager.SpiffeId peer, X509Certificate certificate)
      throws CertificateException {
    String serial =
        HexFormat.ofDelimiter(":")
            .formatHex(certificate.getSerialNumber().toByteArray())
            .replaceFirst("^00:", "");
    try {
      var question =
          Map.of("Target", service, "ClientCertURI", peer.uri(), "ClientCertSerial", serial);
      Optional<String> refusal =
          Answer.to(transport.post("/v1/agent/connect/authorize").jsonBody(question).repeatable())
              .object(it ->
                  it.isTrue("Authorized") ? Optional.empty() : Optional.of(it.text("Reason")));
      if (refusal.isPresent()) {
        throw new CertificateException(
            peer.service() + " may not call " + service + ": " + refusal.get());
      }
    } catch (ConsulException | IllegalStateException e) {
      throw new CertificateException("cannot check the intentions: " + e.getMessage(), e);
    }
  }

  private SSLContext context(boolean server, PeerTrustManager.PeerCheck check) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          new KeyManager[] {keys},
          new TrustManager[] {
            new PeerTrustManager(() -> Objects.requireNonNull(roots), server, check)
          },
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS 1.3", e);
    }
  }
}
