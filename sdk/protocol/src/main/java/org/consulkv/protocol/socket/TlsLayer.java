package org.consulkv.protocol.socket;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.consulkv.net.HostNames;

/// Adds TLS to sockets. Nothing of TLS is loaded before the first of these.
///
/// @param context its trust manager gets the expected name as the peer's host
/// @param firstSuite the cipher suite to offer first; empty for the JDK's order
/// @param indicatesAnyName whether a name with an underscore is sent to the server too, as Go does.
///   A server on the JDK's TLS, such as an embedded agent, refuses that.
public record TlsLayer(SSLContext context, String firstSuite, boolean indicatesAnyName) {
  public List<SNIServerName> indication(String name) {
    return indicatesAnyName || !name.contains("_") ? HostNames.indication(name) : List.of();
  }

  Socket open(Socket plain, String name, int port) throws IOException {
    try {
      var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, name, port, true);
      SSLParameters parameters = socket.getSSLParameters();
      List<String> suites = new ArrayList<>(Arrays.asList(parameters.getCipherSuites()));
      if (suites.remove(firstSuite)) {
        suites.addFirst(firstSuite);
        parameters.setCipherSuites(suites.toArray(new String[0]));
      }
      parameters.setServerNames(indication(name));
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket;
    } catch (IOException e) {
      String reason =
          e.getCause() instanceof CertificateException refusal
              ? "failed to verify certificate: " + refusal.getMessage()
              : e.getMessage();
      throw NetError.ofTls(reason, e);
    }
  }
}
