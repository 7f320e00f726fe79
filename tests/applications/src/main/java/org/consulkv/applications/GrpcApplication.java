package org.consulkv.applications;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// A gRPC backend if the argument is its port, and without arguments its caller.
final class GrpcApplication {
  private static final MethodDescriptor<String, String> ANSWER =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Backend/Answer")
          .build();

  private GrpcApplication() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length > 0) {
      serve(Integer.parseInt(args[0]));
      return;
    }
    ManagedChannel channel =
        Grpc.newChannelBuilder("consul-kv:///" + Calls.SERVICE, InsecureChannelCredentials.create())
            .build();
    Calls.repeat(() ->
        ClientCalls.blockingUnaryCall(
            channel, ANSWER, CallOptions.DEFAULT.withDeadlineAfter(Calls.TIMEOUT), ""));
  }

  private static void serve(int port) throws IOException, InterruptedException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("Backend")
            .addMethod(
                ANSWER,
                ServerCalls.asyncUnaryCall((_, response) -> {
                  response.onNext(Calls.answer());
                  response.onCompleted();
                }))
            .build();
    Server server =
        Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
            .addService(service)
            .build()
            .start();
    Runnable leave = HttpBackend.register(port);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              leave.run();
              try {
                server.shutdown().awaitTermination();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            }));
    server.awaitTermination();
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
