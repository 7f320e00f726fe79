package org.consulkv.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SocketTest {
  private final World world = new World(1);
  private final Host here = world.network().addHost("here");
  private final Host there = world.network().addHost("there");
  private final SimulatedProcess client = here.start("client");
  private final SimulatedProcess server = there.start("server");
  private final List<String> events = new ArrayList<>();

  @Test
  void keepsTheOrderOfMessagesOnASlowLink() {
    Socket socket = connect();
    world.network().setQuality(new Network.Quality(0.5, 0.5, Duration.ofSeconds(1)));
    List<String> sent = IntStream.range(0, 50).mapToObj(Integer::toString).toList();

    sent.forEach(message -> socket.send(() -> events.add(message)));

    assertThat(eventsAfterAMinute()).isEqualTo(sent);
  }

  @Test
  void deliversAMessageAfterAPartitionAlthoughItsSenderHasEnded() {
    Socket socket = connect();
    world.network().cut(here, there);
    socket.send(() -> events.add("late"));
    client.kill();
    assertThat(eventsAfterAMinute()).isEmpty();

    world.network().reconnect();

    assertThat(eventsAfterAMinute()).containsExactly("late");
  }

  @Test
  void closesWhenThePeerIsKilled() {
    connect().onClose(() -> events.add("closed"));

    server.kill();

    assertThat(eventsAfterAMinute()).containsExactly("closed");
  }

  @Test
  void noticesAPowerCutOnlyWhenTheRestartedHostGetsAMessage() {
    Socket socket = connect();
    socket.onClose(() -> events.add("closed"));
    there.cutPower();
    socket.send(() -> events.add("received"));
    assertThat(eventsAfterAMinute()).isEmpty();

    there.start("server");

    assertThat(eventsAfterAMinute()).containsExactly("closed");
  }

  private Socket connect() {
    server.listen(1, "service");
    CompletableFuture<Socket> socket =
        world
            .network()
            .connect(client, new InetSocketAddress(there.address(), 1), Duration.ofSeconds(1));
    assertThat(world.scheduler().runUntil(socket::isDone)).isEmpty();
    return socket.join();
  }

  private List<String> eventsAfterAMinute() {
    var end = new CompletableFuture<Boolean>();
    world.scheduler().after(Duration.ofMinutes(1).toNanos(), () -> end.complete(true));
    assertThat(world.scheduler().runUntil(end::isDone)).isEmpty();
    return events;
  }
}
