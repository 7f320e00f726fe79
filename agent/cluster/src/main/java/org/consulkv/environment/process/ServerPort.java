package org.consulkv.environment.process;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Locale;
import org.consulkv.environment.AgentException;
import org.consulkv.net.Ascii;

/// The port for calls from other agents.
public final class ServerPort {
  private ServerPort() {}

  /// Checks that the port is free.
  ///
  /// @throws AgentException if it cannot be bound
  public static void requireFree(String host, int port) {
    try (ServerSocket _ = bind(host, port)) {
      return;
    } catch (IOException e) {
      throw new AgentException("closing " + host + ":" + port, e);
    }
  }

  /// Describes why an address cannot be bound, as in `listen tcp 127.0.0.1:8300: bind: address
  /// already in use`.
  public static String bindError(String address, IOException reason) {
    String message = String.valueOf(reason.getMessage());
    return String.format(
        Locale.ROOT,
        "listen tcp %s: bind: %s",
        address,
        isInUse(reason) ? "address already in use" : Ascii.lower(message));
  }

  /// Whether a listener has failed because its address is in use. Only the text of the system, in
  /// the root cause, says so: Netty's native transport throws no [BindException].
  public static boolean isInUse(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause != null
        ? isInUse(cause)
        : String.valueOf(failure.getMessage()).contains("Address already in use");
  }

  private static ServerSocket bind(String host, int port) {
    try {
      ServerSocket socket = new ServerSocket();
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
      return socket;
    } catch (BindException e) {
      throw new AgentException(
          "Failed to start Consul server: Failed to start RPC layer: "
              + bindError(host + ":" + port, e),
          e);
    } catch (IOException e) {
      throw new AgentException(
          "Failed to start Consul server: Failed to start RPC layer: " + e.getMessage(), e);
    }
  }
}
