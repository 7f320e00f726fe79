package org.consulkv.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import org.consulkv.client.ConsulClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsulNameResolverProviderTest {
  @Test
  void grpcFindsItAndUsesTheServiceAsTheAuthority() {
    ManagedChannel channel = channel("consul-kv:///web?tag=a&tag=b");

    assertThat(channel.authority()).isEqualTo("web");
    channel.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"//web", "//agent:8500/web", "///", "///a/b", "web", "///web?dc=a", "///web?tag="})
  void refusesAnotherFormOfTarget(String rest) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> channel("consul-kv:" + rest))
        .withMessageContaining("write consul-kv:///SERVICE");
  }

  @Test
  void oneWithAClientReplacesTheLoadedOneButNotTheDefaultScheme() {
    NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
    try (var client = ConsulClient.of(URI.create("http://127.0.0.1:9"))) {
      var provider = new ConsulNameResolverProvider(client);
      registry.register(provider);
      try {
        assertThat(registry.getProviderForScheme("consul-kv")).isSameAs(provider);
        assertThat(registry.asFactory().getDefaultScheme()).isEqualTo("dns");
      } finally {
        registry.deregister(provider);
      }
    }
  }

  private static ManagedChannel channel(String target) {
    return Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).build();
  }
}
