package org.consulkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.consulkv.client.ConsulClient;

/// The agent or the cluster of a test class. Servers are numbered from 0; methods without a number
/// use server 0.
///
/// Threading: thread-safe; guarded by its own lock.
public final class TestConsul {
  private static final List<String> PROPERTY_PREFIXES =
      List.of("spring.cloud.consul.", "consul.client.");

  private final ConsulTest settings;
  private final TestLog log = new TestLog();

  /// Executes the commands of `embedded.internal.ClusterControl`.
  private final UnaryOperator<String> control;

  private final List<URI> addresses = new ArrayList<>();
  private final int dnsPort;
  private final Map<String, Optional<String>> replacedProperties = new HashMap<>();
  private final Map<Integer, ConsulClient> classClients = new ConcurrentHashMap<>();
  private final Map<Integer, ConsulClient> testClients = new ConcurrentHashMap<>();
  private volatile boolean inTest;

  TestConsul(ConsulTest settings) {
    this.settings = settings;
    this.control = AgentLauncher.launch(log::add);
    String[] started;
    try {
      started =
          control
              .apply(
                  "start " + settings.servers() + " " + URLEncoder.encode(settings.config(), UTF_8))
              .split(" ", -1);
    } catch (RuntimeException | Error e) {
      log.print("the failed start");
      send("stop");
      throw e;
    }
    for (int i = 0; i < started.length; i += 2) {
      addresses.add(URI.create(started[i]));
    }
    dnsPort = Integer.parseInt(started[1]);
    if (settings.exportAddress()) {
      for (String prefix : PROPERTY_PREFIXES) {
        export(prefix + "host", address().getHost());
        export(prefix + "port", Integer.toString(address().getPort()));
      }
    }
  }

  /// The address of the HTTP API, such as `http://127.0.0.1:23456`.
  public URI address() {
    return address(0);
  }

  /// The address of a server's HTTP API.
  public URI address(int server) {
    return addresses.get(server);
  }

  /// The port of the DNS server.
  public int dnsPort() {
    return dnsPort;
  }

  /// Returns a client. If you get it during a test, it is closed after that test with its watches,
  /// locks and services; otherwise after the class.
  public ConsulClient client() {
    return client(0);
  }

  /// Like [#client()], for a server.
  public ConsulClient client(int server) {
    return (inTest ? testClients : classClients)
        .computeIfAbsent(
            server,
            number ->
                ConsulClient.builder(address(number))
                    .token(settings.token())
                    .onError(log::addError)
                    .build());
  }

  /// Moves the servers' clock forward, and returns when the keys, sessions, TTL checks and lock
  /// delays that were due have expired. A session expires after twice its TTL. Clients keep using
  /// real time. A cluster needs a leader for this.
  public void advance(Duration amount) {
    send("advance " + amount);
  }

  /// Waits for a leader that reaches a majority, and returns its number.
  public int leader() {
    return Integer.parseInt(send("leader"));
  }

  /// Cuts the link between two servers, for Raft and for forwarded requests. Gossip continues.
  public void cut(int one, int other) {
    send("cut " + one + " " + other);
  }

  /// Cuts the links between a server and all others. Clients still reach it.
  public void isolate(int server) {
    Objects.checkIndex(server, addresses.size());
    IntStream.range(0, addresses.size())
        .filter(other -> other != server)
        .forEach(other -> cut(server, other));
  }

  /// Stops a server without leaving the cluster. It keeps its data.
  public void stop(int server) {
    send("stop-server " + Objects.checkIndex(server, addresses.size()));
  }

  /// Starts a server again with its data and its address; stops it first if it is running. If a
  /// majority can reach it, this waits until it has caught up with a leader.
  public void restart(int server) {
    send("restart-server " + Objects.checkIndex(server, addresses.size()));
  }

  /// Restores all links, starts the servers that were stopped, and waits until all have the same
  /// data.
  public void heal() {
    send("heal");
  }

  TestLog log() {
    return log;
  }

  void beginTest() {
    if (settings.reset()) {
      send("checkpoint");
    }
    log.clear();
    inTest = true;
  }

  void endTest() {
    // JUnit also calls this if another extension prevented the test from starting.
    boolean reset = settings.reset() && inTest;
    inTest = false;
    if (reset) {
      heal();
    } // clients need a leader to release their locks
    close(testClients);
    if (reset) {
      send("reset");
    }
  }

  void close() {
    replacedProperties.forEach((name, old) ->
        old.ifPresentOrElse(
            value -> System.setProperty(name, value), () -> System.clearProperty(name)));
    close(classClients);
    send("stop");
  }

  private void export(String name, String value) {
    replacedProperties.put(name, Optional.ofNullable(System.setProperty(name, value)));
  }

  private static void close(Map<Integer, ConsulClient> clients) {
    clients.values().forEach(ConsulClient::close);
    clients.clear();
  }

  private synchronized String send(String command) {
    return control.apply(command);
  }
}
