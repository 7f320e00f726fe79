package org.consulkv.client;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.consulkv.embedded.EmbeddedCluster;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// The servers of a class that has [WithCluster], and clients that are closed after each test.
///
/// Threading: thread-safe; the clients are in a concurrent map.
final class TestCluster implements AutoCloseable {
  private final WithCluster settings;
  private final EmbeddedCluster servers;
  private final Map<Integer, ConsulClient> clients = new ConcurrentHashMap<>();

  private TestCluster(WithCluster settings) {
    this.settings = settings;
    servers = EmbeddedCluster.start(settings.servers(), settings.config());
  }

  EmbeddedCluster servers() {
    return servers;
  }

  URI address() {
    return address(0);
  }

  URI address(int server) {
    return servers.servers().get(server).address();
  }

  ConsulClient client() {
    return client(0);
  }

  ConsulClient client(int server) {
    return clients.computeIfAbsent(
        server, _ -> ConsulClient.builder(address(server)).token(settings.token()).build());
  }

  /// Cuts the links between a server and all others.
  void isolate(int server) {
    IntStream.range(0, settings.servers())
        .filter(other -> other != server)
        .forEach(other -> servers.cut(server, other));
  }

  private void endTest() {
    if (settings.reset()) {
      servers.heal(); // clients need a leader to release their locks
    }
    clients.values().forEach(ConsulClient::close);
    clients.clear();
    if (settings.reset()) {
      servers.reset();
    }
  }

  @Override
  public void close() {
    servers.close();
  }

  static final class Extension
      implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    @Override
    public void beforeAll(ExtensionContext context) {
      WithCluster settings =
          requireNonNull(context.getRequiredTestClass().getAnnotation(WithCluster.class));
      store(context).put(TestCluster.class, new TestCluster(settings));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      if (cluster(context).settings.reset()) {
        cluster(context).servers.checkpoint();
      }
    }

    @Override
    public void afterEach(ExtensionContext context) {
      cluster(context).endTest();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      Class<?> type = parameter.getParameter().getType();
      return type == TestCluster.class || type == ConsulClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      TestCluster cluster = cluster(context);
      return parameter.getParameter().getType() == TestCluster.class ? cluster : cluster.client();
    }

    private static TestCluster cluster(ExtensionContext context) {
      return requireNonNull(store(context).get(TestCluster.class, TestCluster.class));
    }

    private static ExtensionContext.Store store(ExtensionContext context) {
      return context.getStore(ExtensionContext.Namespace.GLOBAL);
    }
  }
}
