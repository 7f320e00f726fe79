package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import org.junit.jupiter.api.Test;

class Http2MessagesTest {
  /// As the health checks of HAProxy send it.
  @Test
  void aRequestWithoutAnAuthorityHasAnEmptyHost() {
    var block = new DefaultHttp2Headers().method("GET").scheme("http").path("/");

    assertThat(Http2Messages.request(block, false).headers().getAll("Host")).containsExactly("");
  }
}
