package org.consulkv.protocol.agents;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.BooleanSupplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/// A TLS context that can refuse new connections. The JDK's HTTP client has no limit for those, but
/// creates an engine before it opens each, and fails the request if that throws.
final class GatedTlsContext extends SSLContext {
  /// @param serverName the host that the trust manager gets, in place of that of the request
  /// @param admits called once for each connection
  GatedTlsContext(SSLContext base, String serverName, BooleanSupplier admits) {
    super(gate(base, serverName, admits), base.getProvider(), base.getProtocol());
  }

  private static SSLContextSpi gate(SSLContext base, String serverName, BooleanSupplier admits) {
    return new SSLContextSpi() {

      @Override
      protected SSLEngine engineCreateSSLEngine(String host, int port) {
        if (!admits.getAsBoolean()) {
          throw new IllegalStateException("the shared connection was closed");
        }
        return base.createSSLEngine(serverName, port);
      }

      @Override
      protected SSLEngine engineCreateSSLEngine() {
        return base.createSSLEngine();
      }

      @Override
      protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
          throws KeyManagementException {
        base.init(keys, trust, random);
      }

      @Override
      protected SSLSocketFactory engineGetSocketFactory() {
        return base.getSocketFactory();
      }

      @Override
      protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return base.getServerSocketFactory();
      }

      @Override
      protected SSLSessionContext engineGetServerSessionContext() {
        return base.getServerSessionContext();
      }

      @Override
      protected SSLSessionContext engineGetClientSessionContext() {
        return base.getClientSessionContext();
      }

      @Override
      protected SSLParameters engineGetDefaultSSLParameters() {
        return base.getDefaultSSLParameters();
      }

      @Override
      protected SSLParameters engineGetSupportedSSLParameters() {
        return base.getSupportedSSLParameters();
      }
    };
  }
}
