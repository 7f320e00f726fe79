package org.consulkv.base.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.consulkv.base.pem.SystemAuthorities;
import org.consulkv.base.thread.ThreadLimit;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.net.Ascii;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.ProxyException;
import org.consulkv.net.ProxySettings;

/// Sets up the JDK's HTTP client with the proxy of the environment and our rules for certificates.
public final class HttpClients {
  private static final ProxySettings PROXIES = new ProxySettings(System.getenv());

  private HttpClients() {}

  /// Prepares a client for requests to one server. Create them with [#request].
  ///
  /// @param authorities empty for those of the machine
  /// @throws IOException if the variable for the proxy is malformed
  public static HttpClient.Builder client(URI server, List<? extends Certificate> authorities)
      throws IOException {
    HttpClient.Builder client = HttpClient.newBuilder();
    proxy(server)
        .map(HttpProxy::address)
        .map(proxy -> new InetSocketAddress(proxy.host(), proxy.port()))
        .ifPresent(address -> client.proxy(ProxySelector.of(address)));
    try {
      TrustManager verifier =
          authorities.isEmpty() && isTls(server)
              ? SystemAuthorities.verifier()
              : new CertificateVerifier(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {verifier}, null);
      return client.sslContext(context);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  /// Prepares a request, with the credentials for the proxy if there are any.
  ///
  /// @throws IOException if the variable for the proxy is malformed
  public static HttpRequest.Builder request(URI uri) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    String authorization = proxy(uri).map(HttpProxy::authorization).orElse("");
    return authorization.isEmpty() ? request : request.header("Proxy-Authorization", authorization);
  }

  /// Sends one request, and then closes the client. Blocks.
  ///
  /// @param timeout includes the body of the response, unlike the timeout of a request
  /// @param server its name in errors
  /// @throws IOException if there is no complete response of at most `maxBytes`
  public static HttpResponse<byte[]> exchange(
      HttpClient.Builder settings,
      HttpRequest request,
      Duration timeout,
      int maxBytes,
      String server)
      throws IOException {
    HttpClient client = build(settings);
    try {
      return exchange(client, request, timeout, maxBytes, server);
    } finally {
      client.shutdownNow();
    }
  }

  /// Sends one request with a client that stays open.
  public static HttpResponse<byte[]> exchange(
      HttpClient client, HttpRequest request, Duration timeout, int maxBytes, String server)
      throws IOException {
    CompletableFuture<HttpResponse<byte[]>> response =
        client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), maxBytes));
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("timed out waiting for " + server, e);
    } catch (ExecutionException e) {
      String reason =
          Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("cannot connect");
      throw new IOException("request to " + server + " failed: " + reason, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + server, e);
    } finally {
      response.cancel(true);
    }
  }

  /// Returns a client that has one platform thread, whatever the number of its requests.
  ///
  /// @throws IOException if that thread cannot start
  public static HttpClient build(HttpClient.Builder settings) throws IOException {
    try {
      return settings.executor(Thread::startVirtualThread).build();
    } catch (OutOfMemoryError e) {
      throw ThreadLimit.isCauseOf(e) ? new IOException(ThreadLimit.REACHED, e) : new IOException(e);
    }
  }

  private static Optional<HttpProxy> proxy(URI uri) throws IOException {
    int port = uri.getPort() >= 0 ? uri.getPort() : isTls(uri) ? 443 : 80;
    Optional<HttpProxy> proxy =
        PROXIES.select(isTls(uri), new HostPort(String.valueOf(uri.getHost()), port));
    if (proxy.isPresent() && proxy.get().protocol() != HttpProxy.Protocol.HTTP) {
      throw new ProxyException("this request needs a proxy with http://, or its host in NO_PROXY");
    }
    return proxy;
  }

  private static boolean isTls(URI uri) {
    return Ascii.same(String.valueOf(uri.getScheme()), "https");
  }
}
