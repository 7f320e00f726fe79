package org.consulkv.demo;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.presence.ServiceRegistration;

/// An instance of the service of the demo.
///
/// Threading: the caller's thread waits for an interrupt; others serve, send the heartbeats and
/// follow the settings.
public record DemoInstance(String id, int port) {
  /// The status of an instance that has loaded a bad value.
  static final int NO_WORKERS = 503;

  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration DRAIN = Duration.ofMillis(500);

  /// Returns after an interrupt.
  ///
  /// @throws IOException if the port cannot be bound
  public void run(Transport client, Output output) throws IOException, InterruptedException {
    var registration =
        new ServiceRegistration(client, definition(), TTL, RegistrationMode.DEFAULT, output::error);
    var settings = new DemoSettings(client, registration, output);
    try (var interrupt = InterruptHandler.watch(Traffic.TIMEOUT.plus(DRAIN));
        var presence = registration.heartbeats()) {
      String greeting = "Hello from " + id;
      HttpServer server = ControlPort.listen(port);
      server.createContext(
          "/",
          exchange -> {
            if (settings.hasWorkers()) {
              ControlPort.respond(exchange, 200, greeting);
            } else {
              ControlPort.respond(exchange, NO_WORKERS, "No workers");
            }
          });
      server.start();
      output.print(id + " serves " + url());
      Thread.ofPlatform().name("presence").daemon().start(() -> presence.run(Duration.ZERO));
      Thread following = Thread.ofVirtual().name("settings").start(settings::follow);
      interrupt.exitWith(ExitCode.OK);
      interrupt.interrupted().join();
      following.interrupt();
      registration.deregister();
      client.clock().pause(DRAIN);
    }
  }

  private JsonObject definition() {
    JsonObject process =
        new JsonObject()
            .put("CheckID", Registrant.checkId(id))
            .put("Name", "Process")
            .put("TTL", GoDuration.format(TTL));
    JsonObject http =
        new JsonObject()
            .put("CheckID", Registrant.checkId(id) + ":http")
            .put("Name", "HTTP")
            .put("HTTP", url())
            .put("Interval", "1s");
    return new JsonObject()
        .put("ID", id)
        .put("Name", "web")
        .put("Address", Topology.HOST)
        .put("Port", port)
        .put("Checks", List.of(process, http));
  }

  private String url() {
    return "http://" + Topology.HOST + ":" + port + "/";
  }
}
