package org.consulkv.checks.probe.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.checks.definition.HttpTarget;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;

class HostResolverTest {
  private static CompletableFuture<List<InetAddress>> resolve(HostResolver resolver, String host) {
    var result = new CompletableFuture<List<InetAddress>>();
    resolver.resolve(host, result::complete, result::completeExceptionally);
    return result;
  }

  @Test
  void keepsTheZoneOfAnAddress() {
    try (var resolver = new HostResolver(InetAddress::getAllByName, false)) {
      String host = HttpTarget.parse("http://[fe80::1%251]:80/").hostPort().host();
      assertThat(resolve(resolver, host).join().getFirst().getHostAddress()).endsWith(":1%1");
    }
  }

  @Test
  void refusesEverySpellingOfALocalOrMetadataAddressForTheServers() {
    try (var resolver =
        new HostResolver(host -> new InetAddress[] {InetAddress.ofLiteral(host)}, true)) {
      for (String host :
          List.of(
              "",
              "0",
              "0.0.0.0",
              "127.1",
              "2130706433",
              "2852039166",
              "::",
              "::0001",
              "::ffff:7f00:1",
              "::ffff:0:0",
              "::ffff:a9fe:a9fe",
              "0.1.2.3",
              "fd00:ec2::254",
              "fd00:ec2::23",
              "fd20:ce::254",
              "100.100.100.200",
              "168.63.129.16",
              "192.0.0.192",
              "::ffff:100.100.100.200",
              "::169.254.169.254",
              "64:ff9b::169.254.169.254",
              "64:ff9b:1::6464:64c8",
              "2002:a9fe:a9fe::1",
              "fe80::1%1")) {
        assertThat(resolve(resolver, host))
            .as(host)
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .withMessageContaining("loopback");
      }
      for (String host : List.of("10.0.0.1", "100.100.100.201", "fd00::1", "64:ff9b::10.0.0.1")) {
        assertThat(resolve(resolver, host).join()).hasSize(1);
      }
    }
  }

  @Test
  void resolvesOtherNamesWhileOneHangs() {
    InetAddress[] addresses = {InetAddress.getLoopbackAddress()};
    var slow = new CompletableFuture<InetAddress[]>();
    try (var resolver =
        new HostResolver(host -> host.equals("slow") ? slow.join() : addresses, false)) {
      var waiting = Stream.generate(() -> resolve(resolver, "slow")).limit(100).toList();
      Await.until(resolve(resolver, "fast")::isDone);
      slow.complete(addresses);
      assertThat(waiting).allMatch(result -> result.join().equals(List.of(addresses)));
    }
  }

  @Test
  void resolvesANewNameWhileHundredsOfOthersHang() {
    InetAddress[] addresses = {InetAddress.getLoopbackAddress()};
    var slow = new CompletableFuture<InetAddress[]>();
    try (var resolver =
        new HostResolver(host -> host.equals("fast") ? addresses : slow.join(), false)) {
      var waiting = IntStream.range(0, 300).mapToObj(i -> resolve(resolver, "slow" + i)).toList();
      Await.until(resolve(resolver, "fast")::isDone);
      assertThat(waiting).noneMatch(CompletableFuture::isDone);
    } finally {
      slow.complete(addresses);
    }
  }

  @Test
  void usesTheLastAddressesOfANameOnlyWhileAllThreadsHang() {
    InetAddress first = InetAddress.ofLiteral("10.0.0.1");
    InetAddress moved = InetAddress.ofLiteral("10.0.0.2");
    var current = new AtomicReference<>(first);
    var slow = new CompletableFuture<InetAddress[]>();
    try (var resolver =
        new HostResolver(
            host -> host.startsWith("slow") ? slow.join() : new InetAddress[] {current.get()},
            false)) {
      assertThat(resolve(resolver, "known").join()).containsExactly(first);
      current.set(moved);
      var waiting = IntStream.range(0, 1100).mapToObj(i -> resolve(resolver, "slow" + i)).toList();

      assertThat(resolve(resolver, "known")).isCompletedWithValue(List.of(first));
      var unknown = resolve(resolver, "unknown");
      assertThat(unknown).isNotDone();

      slow.complete(new InetAddress[] {first});
      assertThat(unknown.join()).containsExactly(moved);
      assertThat(waiting).allMatch(result -> result.join().equals(List.of(first)));
      Await.until(() -> resolve(resolver, "known").join().equals(List.of(moved)));
    } finally {
      slow.complete(new InetAddress[] {first});
    }
  }

  /// All types of probes connect to these addresses.
  @Test
  void resolvesTheUnspecifiedAddressToLoopback() {
    InetAddress v4 = InetAddress.ofLiteral("127.0.0.1");
    try (var resolver =
        new HostResolver(_ -> new InetAddress[] {InetAddress.ofLiteral("0.0.0.0")}, false)) {
      assertThat(resolve(resolver, "0.0.0.0").join()).containsExactly(v4);
      assertThat(resolve(resolver, "any.example").join()).containsExactly(v4);
      assertThat(resolve(resolver, "::").join()).containsExactly(InetAddress.ofLiteral("::1"), v4);
    }
  }
}
