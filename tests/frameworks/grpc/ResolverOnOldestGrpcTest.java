import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ServiceInstance;
import org.consulkv.grpc.ConsulNameResolverProvider;
import org.consulkv.junit.ConsulTest;
import org.junit.jupiter.api.Test;

/// Runs the resolver, which is built with the newest gRPC, on the oldest that it supports.
@ConsulTest
class ResolverOnOldestGrpcTest {
  private static final MethodDescriptor<Integer, Integer> NUMBER =
      MethodDescriptor.newBuilder(new OneByte(), new OneByte())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Backend/Number")
          .build();
  private static final Map<String, ?> RETRY =
      Map.of(
          "maxAttempts", 2.0,
          "initialBackoff", "0.001s",
          "maxBackoff", "0.001s",
          "backoffMultiplier", 1.0,
          "retryableStatusCodes", List.of("ABORTED"));

  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void balancesAndRetries(ConsulClient consul) throws IOException {
    assertTrue(Grpc.class.getResource("Grpc.class").toString().contains("grpc-api-1.63."));
    NameResolverRegistry.getDefaultRegistry().register(new ConsulNameResolverProvider(consul));
    Map<String, ?> method = Map.of("name", List.of(Map.of()), "retryPolicy", RETRY);
    ManagedChannel channel =
        Grpc.newChannelBuilder("consul-kv:///web", InsecureChannelCredentials.create())
            .defaultServiceConfig(Map.of("methodConfig", List.of(method)))
            .build();
    List<Server> servers = new ArrayList<>();
    try {
      for (int number = 0; number < 3; number++) {
        Server server = serve(number);
        servers.add(server);
        consul.services().register(ServiceInstance.of("web", "127.0.0.1", server.getPort()));
      }
      Set<Integer> answers = new HashSet<>();
      int calls = 0;
      for (; answers.size() < servers.size() && calls < 5000; calls++) {
        answers.add(
            ClientCalls.blockingUnaryCall(
                channel, NUMBER, CallOptions.DEFAULT.withWaitForReady(), 0));
      }
      assertEquals(Set.of(0, 1, 2), answers);
      assertEquals(2 * calls, attempts.get());
    } finally {
      channel.shutdownNow();
      servers.forEach(Server::shutdownNow);
    }
  }

  /// The servers together refuse every other attempt.
  private Server serve(int number) throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("Backend")
            .addMethod(
                NUMBER,
                ServerCalls.asyncUnaryCall((request, response) -> {
                  if (attempts.getAndIncrement() % 2 == 0) {
                    response.onError(Status.ABORTED.asException());
                  } else {
                    response.onNext(number);
                    response.onCompleted();
                  }
                }))
            .build();
    return Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
        .addService(service)
        .build()
        .start();
  }

  private static final class OneByte implements MethodDescriptor.Marshaller<Integer> {
    @Override
    public InputStream stream(Integer value) {
      return new ByteArrayInputStream(new byte[] {value.byteValue()});
    }

    @Override
    public Integer parse(InputStream stream) {
      try {
        return stream.read();
      } catch (IOException e) {
        throw Status.INTERNAL.withCause(e).asRuntimeException();
      }
    }
  }
}
