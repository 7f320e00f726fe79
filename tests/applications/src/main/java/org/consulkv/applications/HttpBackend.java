package org.consulkv.applications;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ServiceInstance;

/// A backend without a framework. Arguments: its port, and `register` unless something else does
/// that.
final class HttpBackend {
  private HttpBackend() {}

  public static void main(String[] args) throws IOException {
    int port = Integer.parseInt(args[0]);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext(
        "/",
        exchange -> {
          byte[] answer = Calls.answer().getBytes(UTF_8);
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    server.start();
    Runnable leave = args.length > 1 ? register(port) : () -> {};
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              leave.run();
              server.stop((int) Calls.TIMEOUT.toSeconds());
            }));
  }

  /// Registers with the client's defaults, and returns the action that deregisters and drains.
  static Runnable register(int port) {
    ConsulClient consul = ConsulClient.builderFromEnvironment().build();
    return consul.services().register(ServiceInstance.of(Calls.SERVICE, Calls.HOST, port))::close;
  }
}
