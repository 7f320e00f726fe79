package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Balancers against an agent that counts its connections.
@Timeout(30)
class WatchesTest {
  private static final LoadBalancer.Options DEFAULT = LoadBalancer.Options.DEFAULT;

  private final Agent agent = new Agent();
  private final BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
  private final ConsulClient client =
      ConsulClient.builder(agent.address()).onError(errors::add).build();
  private final Services services = client.services();

  WatchesTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    client.close();
    agent.listener.close();
  }

  @Test
  void balancersOfOneServiceShareAConnectionUntilTheLastOneCloses() throws InterruptedException {
    List<LoadBalancer> all =
        IntStream.range(0, 200)
            .parallel()
            .mapToObj(i -> services.balancer("web", "T" + i))
            .toList();
    assertThat(agent.mostConnections()).isLessThan(3);
    assertThat(all.get(1).instances()).map(ServiceInstance::port).containsExactly(1);

    all.subList(0, 7).forEach(LoadBalancer::close);
    all.subList(8, 200).forEach(LoadBalancer::close);
    agent.list(7);
    assertThat(all.get(7).next(Duration.ofDays(1))).map(ServiceInstance::port).contains(7);
    assertThat(all.get(1).instances()).as("closed").hasSize(1);

    agent.await(() -> agent.waiting.size() == 1);
    all.get(7).close();
    agent.await(agent.waiting::isEmpty);
  }

  @Test
  void anIdleWatchClosesItsConnectionAndResumesWithTheCurrentList() throws InterruptedException {
    LoadBalancer web = services.balancer("web", DEFAULT.withIdleTimeout(Duration.ofMillis(500)));
    agent.await(() -> agent.connections == 0);
    agent.list(2);

    assertThat(web.next().filter(it -> it.port() == 1).isEmpty() || web.isStale()).isTrue();
    agent.await(() -> agent.highestWait == agent.index);
    assertThat(web.instances()).map(ServiceInstance::port).containsExactly(2);
    agent.await(() -> agent.connections == 0);
  }

  @Test
  void aListenerKeepsTheWatchOfAnIdleBalancerRunning() throws InterruptedException {
    BlockingQueue<List<ServiceInstance>> lists = new LinkedBlockingQueue<>();
    services.watchCandidates("web", lists::add);
    services.balancer("web", DEFAULT.withIdleTimeout(Duration.ofNanos(1))).close();
    agent.list(2);

    assertThat(lists.take()).map(ServiceInstance::port).containsExactly(1);
    assertThat(lists.take()).map(ServiceInstance::port).containsExactly(2);
  }

  @Test
  void watchesBeyondTheLimitSeeChangesAndCauseOneWarning() throws InterruptedException {
    List<LoadBalancer> all =
        IntStream.range(0, 150).mapToObj(i -> services.balancer("web" + i)).toList();
    assertThat(errors.take()).hasMessageContaining("in rotation");

    agent.list(2);

    Await.until(() -> all.stream().allMatch(it -> it.instances().get(0).port() == 2));
    assertThat(agent.mostConnections()).isLessThanOrEqualTo(100);
    assertThat(errors).isEmpty();
  }

  @Test
  void callsGoToTheFormerInstancesWhileTheListIsEmpty() throws InterruptedException {
    LoadBalancer web = services.balancer("web");

    agent.list();
    agent.await(() -> agent.highestWait == agent.index);

    assertThat(web.instances()).isEmpty();
    assertThat(web.call(ServiceInstance::port)).isEqualTo(1);
    assertThat(services.balancer("web").next()).isPresent();
    assertThat(web.isStale()).isTrue();
    assertThat(errors).singleElement().asString().contains("calling the former ones");
    LoadBalancer strict = services.balancer("web", DEFAULT.withEmptyGracePeriod(Duration.ZERO));
    assertThatThrownBy(() -> strict.call(ServiceInstance::port))
        .hasMessage("web has no healthy instance");
  }

  @Test
  void aListenerGetsTheEmptyListOnlyAfterItsGracePeriod() throws InterruptedException {
    BlockingQueue<List<ServiceInstance>> shortGrace = new LinkedBlockingQueue<>();
    BlockingQueue<List<ServiceInstance>> longGrace = new LinkedBlockingQueue<>();
    services.watchCandidates("web", Duration.ofMillis(100), shortGrace::add);
    services.watchCandidates("web", longGrace::add);

    agent.list();
    assertThat(shortGrace.take()).hasSize(1);
    assertThat(shortGrace.take()).isEmpty();
    agent.list(2);

    assertThat(longGrace.take()).map(ServiceInstance::port).containsExactly(1);
    assertThat(longGrace.take()).map(ServiceInstance::port).containsExactly(2);
  }

  /// Answers blocking queries for any service. An instance with the port 1 has the tag `t1`. An
  /// empty list is that of its node too, as if the agent had left.
  ///
  /// Threading: guarded by its own lock; each connection has a thread.
  private static final class Agent {
    private final ServerSocket listener =
        new ServerSocket(0, 300, InetAddress.getLoopbackAddress());
    private final Set<Socket> waiting = new HashSet<>();
    private int connections;
    private int mostConnections;
    private long index;
    private long highestWait;
    private String body = "";

    Agent() throws IOException {
      list(1);
      inBackground(this::accept);
    }

    private interface Io {
      void run() throws IOException;
    }

    private static void inBackground(Io work) {
      Thread thread =
          new Thread(() -> {
            try {
              work.run();
            } catch (IOException expected) {
              // The test or the client has closed the socket.
            }
          });
      thread.setDaemon(true);
      thread.start();
    }

    URI address() {
      return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    synchronized int mostConnections() {
      return mostConnections;
    }

    synchronized void await(BooleanSupplier condition) throws InterruptedException {
      while (!condition.getAsBoolean()) {
        wait();
      }
    }

    synchronized void list(int... ports) {
      String row =
          "{\"Checks\":[{\"CheckID\":\"serfHealth\"}],\"Service\":{\"ID\":\"%d\",\"Address\":\"a\",\"Port\":%<d,\"Tags\":[\"t%<d\"]}}";
      body =
          IntStream.of(ports).mapToObj(row::formatted).collect(Collectors.joining(",", "[", "]"));
      index++;
      waiting.forEach(socket -> inBackground(() -> respond(socket)));
      waiting.clear();
    }

    private void accept() throws IOException {
      while (true) {
        Socket socket = listener.accept();
        synchronized (this) {
          mostConnections = Math.max(mostConnections, ++connections);
        }
        inBackground(() -> serve(socket));
      }
    }

    private void serve(Socket socket) throws IOException {
      try (socket) {
        var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.startsWith("GET")) {
            receive(socket, line);
          }
        }
      } finally {
        synchronized (this) {
          connections--;
          waiting.remove(socket);
          notifyAll();
        }
      }
    }

    private synchronized void receive(Socket socket, String request) throws IOException {
      if (request.contains("index=" + index + "&")) {
        waiting.add(socket);
        highestWait = index;
        notifyAll();
      } else {
        respond(socket);
      }
    }

    private synchronized void respond(Socket socket) throws IOException {
      String response =
          "HTTP/1.1 200 OK\r\nX-Consul-Index: %d\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(index, body.length(), body);
      socket.getOutputStream().write(response.getBytes(UTF_8));
    }
  }
}
