package org.consulkv.cli.demo;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.RetryDelay;
import org.consulkv.supervisor.Placement;
import org.consulkv.supervisor.Presence;
import org.consulkv.supervisor.ServiceRegistration;

/// `consul demo serve`. One process serves and holds the presence, so that the demo needs no
/// further program.
///
/// Threading: the command's thread waits for an interrupt; others serve, send the heartbeats and
/// follow the settings.
public final class DemoServe extends ClientCommand {
  /// The status of an instance that has loaded a bad value.
  static final int NO_WORKERS = 503;

  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration HEARTBEAT = TTL.dividedBy(3);
  private static final Duration DRAIN = Duration.ofMillis(500);

  private final Flag id = flags.string("id", "ID", "ID of the instance").byDefault("web-4");
  private final Flag port = flags.declare("port", FlagKind.UINT, "8544", "Port to listen on");

  public DemoServe() {
    super(RequestScope.NAMESPACE, "Error deregistering service");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul demo serve [options]",
        "Runs one more instance of the demo's service",
        """
        Answers HTTP requests on 127.0.0.1 with its ID, and registers as an instance of
        web until you interrupt it. For your own programs, use "consul services run".
        It fails unless the key config/web/workers is a positive number, or missing.
        """,
        "consul demo serve -id=web-5 -port=8545");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (port.number() < 1 || port.number() > 0xffff) {
      return terminal.fail("-port must be from 1 to 65535");
    }
    var registration = new ServiceRegistration(client, definition(), TTL, Placement.DEFAULT);
    var settings = new DemoSettings(client, registration, terminal);
    try (var interrupt = InterruptHandler.watch(Traffic.TIMEOUT.plus(DRAIN));
        var presence =
            new Presence(
                registration::heartbeat, () -> registration.pass(client), HEARTBEAT, terminal)) {
      String greeting = "Hello from " + id.text();
      HttpServer server = Demo.listen((int) port.number());
      server.createContext(
          "/",
          exchange -> {
            if (settings.hasWorkers()) {
              Demo.respond(exchange, 200, greeting);
            } else {
              Demo.respond(exchange, NO_WORKERS, "No workers");
            }
          });
      server.start();
      terminal.print(id.text() + " serves " + url());
      Thread.ofPlatform().name("presence").daemon().start(presence::run);
      Thread following = Thread.ofVirtual().name("settings").start(settings::follow);
      interrupt.exitWith(ExitCode.OK);
      interrupt.interrupted().join();
      following.interrupt();
      presence.stop();
      registration.deregister(presence::close);
      RetryDelay.REAL.pause(DRAIN);
      return ExitCode.OK;
    } catch (IOException e) {
      return terminal.fail(
          "Error: cannot bind port " + port.number() + ": " + e.getMessage() + ". Change -port");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  private JsonObject definition() {
    JsonObject process =
        new JsonObject()
            .put("CheckID", ServiceRegistration.checkId(id.text()))
            .put("Name", "Process")
            .put("TTL", GoDuration.format(TTL));
    JsonObject http =
        new JsonObject()
            .put("CheckID", ServiceRegistration.checkId(id.text()) + ":http")
            .put("Name", "HTTP")
            .put("HTTP", url())
            .put("Interval", "1s");
    return new JsonObject()
        .put("ID", id.text())
        .put("Name", "web")
        .put("Address", Topology.HOST)
        .put("Port", port.number())
        .put("Checks", List.of(process, http));
  }

  private String url() {
    return "http://" + Topology.HOST + ":" + port.number() + "/";
  }
}
