package org.consulkv.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;

/// Asks a proxy for a tunnel, with `CONNECT` (RFC 9110, section 9.3.6) or SOCKS 5 (RFC 1928 and
/// 1929). The caller owns the connection, and passes single bytes so that it consumes nothing of
/// the tunnel. The proxy resolves host names.
///
/// Threading: confined to one thread.
public final class TunnelHandshake {
  private static final int MAX_RESPONSE_BYTES = 16 << 10;
  private static final byte[] NOTHING = {};

  // Numbers of SOCKS.
  private static final byte VERSION = 5;
  private static final byte NO_AUTHENTICATION = 0;
  private static final byte PASSWORD = 2;
  private static final byte PASSWORD_VERSION = 1;
  private static final byte CONNECT = 1;
  private static final byte IPV4 = 1;
  private static final byte NAME = 3;
  private static final byte IPV6 = 4;

  private enum Expecting {
    HTTP_RESPONSE,
    METHOD,
    LOGIN_STATUS,
    REPLY,
    NOTHING
  }

  private final HttpProxy proxy;
  private final HostPort target;
  private final StringBuilder response = new StringBuilder();
  private Expecting expecting;

  public TunnelHandshake(HttpProxy proxy, HostPort target) {
    this.proxy = proxy;
    this.target = target;
    expecting =
        proxy.protocol() == HttpProxy.Protocol.SOCKS5 ? Expecting.METHOD : Expecting.HTTP_RESPONSE;
  }

  /// The first bytes to send.
  public byte[] request() {
    if (proxy.protocol() == HttpProxy.Protocol.SOCKS5) {
      return proxy.userInfo().isEmpty()
          ? new byte[] {VERSION, 1, NO_AUTHENTICATION}
          : new byte[] {VERSION, 2, NO_AUTHENTICATION, PASSWORD};
    }
    String to = AddressFormat.hostPort(target.host(), target.port());
    String headers = "Host: " + to + "\r\n" + proxy.authorizationLine();
    return ("CONNECT " + to + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(UTF_8);
  }

  /// Whether the tunnel is open.
  public boolean isComplete() {
    return expecting == Expecting.NOTHING;
  }

  /// Takes the next byte from the proxy.
  ///
  /// @return the bytes to send, usually none
  /// @throws IOException if the proxy refuses the tunnel
  public byte[] receive(byte next) throws IOException {
    if (response.append((char) (next & 0xff)).length() > MAX_RESPONSE_BYTES) {
      throw refusal("the response of the proxy is too long");
    }
    return switch (expecting) {
      case HTTP_RESPONSE -> readHttpResponse();
      case METHOD -> response.length() < 2 ? NOTHING : readMethod();
      case LOGIN_STATUS -> response.length() < 2 ? NOTHING : readLoginStatus();
      case REPLY -> response.length() < 2 ? NOTHING : readReply();
      case NOTHING -> throw new IllegalStateException("the tunnel is open");
    };
  }

  private byte[] readHttpResponse() throws IOException {
    int tail = Math.max(0, response.length() - 3);
    if (response.indexOf("\n\r\n", tail) >= 0 || response.indexOf("\n\n", tail) >= 0) {
      String status = response.substring(0, response.indexOf("\n")).strip();
      if (!status.matches("HTTP/1\\.[01] 2\\d\\d( .*)?")) {
        throw refusal("the proxy answered " + status);
      }
      expect(Expecting.NOTHING);
    }
    return NOTHING;
  }

  private byte[] readMethod() throws IOException {
    if (response.charAt(0) != VERSION) {
      throw refusal("the proxy does not speak SOCKS 5");
    }
    if (response.charAt(1) == NO_AUTHENTICATION) {
      return connect();
    }
    if (response.charAt(1) != PASSWORD || proxy.userInfo().isEmpty()) {
      throw refusal("the proxy requires another kind of authentication");
    }
    String[] parts = proxy.userInfo().split(":", 2);
    var out = new ByteArrayOutputStream();
    out.write(PASSWORD_VERSION);
    writeText(PercentEscapes.decode(parts[0]), out);
    writeText(parts.length == 1 ? "" : PercentEscapes.decode(parts[1]), out);
    expect(Expecting.LOGIN_STATUS);
    return out.toByteArray();
  }

  private byte[] readLoginStatus() throws IOException {
    if (response.charAt(1) != 0) {
      throw refusal("the proxy refused the user or password");
    }
    return connect();
  }

  private byte[] connect() throws IOException {
    var out = new ByteArrayOutputStream();
    out.writeBytes(new byte[] {VERSION, CONNECT, 0});
    Optional<byte[]> address = HostNames.address(target.host()).map(InetAddress::getAddress);
    if (address.isPresent()) {
      out.write(address.get().length == 4 ? IPV4 : IPV6);
      out.writeBytes(address.get());
    } else {
      out.write(NAME);
      writeText(target.host(), out);
    }
    out.write(target.port() >> 8);
    out.write(target.port());
    expect(Expecting.REPLY);
    return out.toByteArray();
  }

  /// The reply has four bytes, an address and a port.
  private byte[] readReply() throws IOException {
    if (response.charAt(1) != 0) {
      throw refusal("the proxy answered with the SOCKS error " + (int) response.charAt(1));
    }
    if (response.length() > 4 && response.length() == 4 + addressBytes() + 2) {
      expect(Expecting.NOTHING);
    }
    return NOTHING;
  }

  private int addressBytes() throws IOException {
    return switch (response.charAt(3)) {
      case IPV4 -> 4;
      case IPV6 -> 16;
      case NAME -> 1 + response.charAt(4);
      default -> throw refusal("malformed reply of the proxy");
    };
  }

  private static void writeText(String text, ByteArrayOutputStream out) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length > 0xff) {
      throw refusal("SOCKS allows 255 bytes for a host name, user or password");
    }
    out.write(bytes.length);
    out.writeBytes(bytes);
  }

  private void expect(Expecting next) {
    expecting = next;
    response.setLength(0);
  }

  private static IOException refusal(String reason) {
    return new ProxyException(reason);
  }
}
