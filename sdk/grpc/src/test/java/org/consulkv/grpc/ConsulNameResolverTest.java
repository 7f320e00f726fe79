package org.consulkv.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.grpc.CallOptions;
import io.grpc.EquivalentAddressGroup;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ConsulTest
@ProcessTier
class ConsulNameResolverTest {
  private static final MethodDescriptor<String, String> NAME =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Backend/Name")
          .build();

  private static final List<Map<String, ?>> RETRY =
      List.of(
          Map.of(
              "name",
              List.of(Map.of("service", "Backend")),
              "retryPolicy",
              Map.of(
                  "maxAttempts",
                  3.0,
                  "initialBackoff",
                  "0.001s",
                  "maxBackoff",
                  "0.001s",
                  "backoffMultiplier",
                  1.0,
                  "retryableStatusCodes",
                  List.of("ABORTED"))));

  /// The number of calls that the servers refuse before they answer again.
  private final AtomicInteger failures = new AtomicInteger();

  private final Deque<Runnable> cleanup = new ArrayDeque<>();

  private Duration emptyGracePeriod = Duration.ZERO;

  private Consumer<ManagedChannelBuilder<?>> options = builder -> {};

  @AfterEach
  void cleanUp() {
    cleanup.forEach(Runnable::run);
  }

  @Test
  void callsTheHealthyInstancesInTurnAndFollowsChanges(ConsulClient consul) throws IOException {
    ManagedChannel channel = channel(consul, "consul-kv:///web");
    assertThat(call(channel)).isEqualTo("UNAVAILABLE: the service web has no healthy instance");

    Registration a = serve(consul, "a");
    Registration b = serve(consul, "b");
    awaitAnswers(channel, "a", "b");

    // The servers keep running, so only the resolver can end the calls to them.
    a.close();
    awaitAnswers(channel, "b");
    b.close();
    awaitAnswers(channel, "UNAVAILABLE: the service web has no healthy instance");

    serve(consul, "c");
    awaitAnswers(channel, "c");
  }

  @Test
  void keepsTheRetryPolicyOfTheChannelAndStillBalances(ConsulClient consul) throws IOException {
    ManagedChannel channel = channel(consul, "consul-kv:///web", Map.of("methodConfig", RETRY));
    Registration a = serve(consul, "a");
    Registration b = serve(consul, "b");
    awaitAnswers(channel, "a", "b");
    failures.set(2);
    assertThat(call(channel)).isIn("a", "b");

    a.close();
    b.close();
    awaitAnswers(channel, "UNAVAILABLE: the service web has no healthy instance");
    serve(consul, "c");
    awaitAnswers(channel, "c");
    failures.set(2);
    assertThat(call(channel)).isEqualTo("c");
  }

  @ParameterizedTest
  @CsvSource({"pick_first, 1", "round_robin, 2"})
  void keepsThePolicyOfTheChannel(String policy, int used, ConsulClient consul) throws IOException {
    List<Registration> both = List.of(serve(consul, "a"), serve(consul, "b"));
    awaitAnswers(channel(consul, "consul-kv:///web"), "a", "b");
    ManagedChannel channel =
        channel(
            consul,
            "consul-kv:///web",
            Map.of("loadBalancingConfig", List.of(Map.of(policy, Map.of()))));
    Await.until(() -> answers(channel).size() == used);
    assertThat(Stream.generate(() -> call(channel)).limit(100).distinct()).hasSize(used);

    both.forEach(Registration::close);
    awaitAnswers(channel, "UNAVAILABLE: the service web has no healthy instance");
  }

  @ParameterizedTest
  @CsvSource({"pick_first, false", "pick_first, true", "round_robin, false", "round_robin, true"})
  void dropsTheLastInstanceWithoutTheLookUpOfServiceConfigs(
      String policy, boolean inConfig, ConsulClient consul) throws IOException {
    Map<String, ?> config = Map.of("loadBalancingConfig", List.of(Map.of(policy, Map.of())));
    options = builder -> builder.disableServiceConfigLookUp().defaultLoadBalancingPolicy(policy);
    ManagedChannel channel = channel(consul, "consul-kv:///web", inConfig ? config : null);
    Registration a = serve(consul, "a");
    awaitAnswers(channel, "a");

    String id = consul.services().healthy("web").get(0).id();
    consul.request("PUT", "/v1/agent/service/maintenance/" + id + "?enable=true", "");
    awaitAnswers(channel, "UNAVAILABLE: the service web has no healthy instance");

    a.close();
    serve(consul, "b");
    awaitAnswers(channel, "b");
  }

  @Test
  void theChannelsOfOtherResolversStillUseOneAddress(ConsulClient consul) throws IOException {
    serve(consul, "a");
    serve(consul, "b");
    awaitAnswers(channel(consul, "consul-kv:///web"), "a", "b");
    List<EquivalentAddressGroup> addresses =
        consul.services().healthy("web").stream()
            .map(it -> new EquivalentAddressGroup(new InetSocketAddress(it.host(), it.port())))
            .toList();
    var other = new FixedAddresses(addresses);
    NameResolverRegistry.getDefaultRegistry().register(other);
    cleanup.push(() -> NameResolverRegistry.getDefaultRegistry().deregister(other));

    ManagedChannel channel = channel(consul, "fixed:///web");

    assertThat(Stream.generate(() -> call(channel)).limit(100).distinct())
        .singleElement()
        .isIn("a", "b");
  }

  @Test
  void keepsTheInstancesOfAFailedAgent(TestConsul agent) throws IOException {
    emptyGracePeriod = Duration.ofHours(1);
    List<RuntimeException> warnings = new CopyOnWriteArrayList<>();
    Registration local = serve(agent.client(), "a");
    Await.until(() -> !agent.client().services().healthy("web").isEmpty());
    String remote =
        """
        {"Node": "remote", "Address": "127.0.0.1", "Service": {"Service": "web", "Port": %d},
         "Check": {"CheckID": "serfHealth", "Name": "agent", "Status": "passing"}}
        """
            .formatted(agent.client().services().healthy("web").get(0).port());
    local.close();
    Await.until(() -> agent.client().services().healthy("web").isEmpty());
    agent.client().request("PUT", "/v1/catalog/register", remote);
    try (var caller = ConsulClient.builder(agent.address()).onError(warnings::add).build()) {
      ManagedChannel channel = channel(caller, "consul-kv:///web");
      awaitAnswers(channel, "a");

      agent.client().request("PUT", "/v1/catalog/register", remote.replace("passing", "critical"));
      Await.until(() -> !warnings.isEmpty());
      assertThat(answers(channel)).containsExactly("a");

      serve(agent.client(), "b");
      awaitAnswers(channel, "b");
    }
  }

  @Test
  void selectsTheInstancesWithAllTags(ConsulClient consul) throws IOException {
    serve(consul, "a", "v2");
    serve(consul, "b", "v2", "c++ & more");

    awaitAnswers(channel(consul, "consul-kv:///web?tag=v2&tag=c++%20%26%20more"), "b");
    awaitAnswers(channel(consul, "consul-kv:///web?tag=v2"), "a", "b");
    assertThat(call(channel(consul, "consul-kv:///web?tag=v3"))).endsWith("with the tags [v3]");
  }

  @Test
  void recoversIfTheAgentWasDownAtTheFirstCall() throws IOException {
    int port = FreePort.next();
    ConsulClient consul = ConsulClient.of(URI.create("http://127.0.0.1:" + port));
    ManagedChannel channel = channel(consul, "consul-kv:///web");
    assertThat(call(channel)).startsWith("UNAVAILABLE: cannot look up the service web: ");

    try (var agent = EmbeddedAgent.builder().config("ports { http = " + port + " }").start();
        consul) {
      assertThat(agent.address().getPort()).isEqualTo(port);
      serve(consul, "a");
      awaitAnswers(channel, "a");
    }
  }

  @Test
  void anIdleOrClosedChannelHasNoWatch(ConsulClient consul, @TempDir Path dumps)
      throws IOException {
    serve(consul, "a");
    ManagedChannel channel = channel(consul, "consul-kv:///web");
    for (Runnable end : List.<Runnable>of(channel::enterIdle, channel::shutdownNow)) {
      awaitAnswers(channel, "a");
      Await.until(() -> watchThreads(dumps) == 1);

      end.run();

      Await.until(() -> watchThreads(dumps) == 0);
    }
  }

  /// Only a dump lists virtual threads.
  private static long watchThreads(Path directory) {
    Path dump = directory.resolve("threads");
    try {
      Files.deleteIfExists(dump);
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
      return Files.readAllLines(dump).stream()
          .filter(line -> line.contains("\"consul-client-watch\""))
          .count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ManagedChannel channel(ConsulClient consul, String target) {
    return channel(consul, target, null);
  }

  private ManagedChannel channel(
      ConsulClient consul, String target, @Nullable Map<String, ?> serviceConfig) {
    var provider = new ConsulNameResolverProvider(consul, emptyGracePeriod);
    NameResolverRegistry.getDefaultRegistry().register(provider);
    cleanup.push(() -> NameResolverRegistry.getDefaultRegistry().deregister(provider));
    var builder = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create());
    options.accept(builder);
    ManagedChannel channel = builder.defaultServiceConfig(serviceConfig).build();
    cleanup.push(channel::shutdownNow);
    return channel;
  }

  private Registration serve(ConsulClient consul, String name, String... tags) throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("Backend")
            .addMethod(
                NAME,
                ServerCalls.asyncUnaryCall((request, response) -> {
                  if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                    response.onError(Status.ABORTED.asException());
                    return;
                  }
                  response.onNext(name);
                  response.onCompleted();
                }))
            .build();
    Server server =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .addService(service)
            .build()
            .start();
    cleanup.push(server::shutdownNow);
    return consul
        .services()
        .register(
            ServiceInstance.of("web", "127.0.0.1", server.getPort()).withTags(tags),
            Registration.Options.DEFAULT.withDrain(Duration.ZERO));
  }

  private static void awaitAnswers(ManagedChannel channel, String... expected) {
    Await.until(
        Duration.ofSeconds(30),
        () -> answers(channel).equals(List.of(expected)),
        () -> "the answers are " + answers(channel));
  }

  private static List<String> answers(ManagedChannel channel) {
    return Stream.generate(() -> call(channel)).limit(6).distinct().sorted().toList();
  }

  private static String call(ManagedChannel channel) {
    try {
      return ClientCalls.blockingUnaryCall(channel, NAME, CallOptions.DEFAULT, "");
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static final class FixedAddresses extends NameResolverProvider {
    private final List<EquivalentAddressGroup> addresses;

    FixedAddresses(List<EquivalentAddressGroup> addresses) {
      this.addresses = addresses;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return "web";
        }

        @Override
        public void start(Listener2 listener) {
          listener.onResult(
              ResolutionResult.newBuilder()
                  .setAddressesOrError(StatusOr.fromValue(addresses))
                  .build());
        }

        @Override
        public void shutdown() {}
      };
    }

    @Override
    public String getDefaultScheme() {
      return "fixed";
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 0;
    }
  }

  private static final class Text implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String value) {
      return new ByteArrayInputStream(value.getBytes(UTF_8));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
