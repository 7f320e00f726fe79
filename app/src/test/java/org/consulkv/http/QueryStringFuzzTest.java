package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import org.consulkv.base.text.GoDuration;
import org.consulkv.http.read.CacheControl;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.request.RequestPath;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.Named;

/// Paths and query strings, and the parameters that the routes read from them.
public class QueryStringFuzzTest extends FuzzTarget {
  private final DirectApi api;

  public QueryStringFuzzTest() throws IOException {
    api = new DirectApi();
  }

  @Override
  protected void decode(byte[] input) throws Exception {
    String text = new String(Named.of(input).content().shared(), ISO_8859_1);
    attempt(
        RequestPath.Malformed.class,
        () -> RequestPath.of("/" + text),
        path -> {
          assertThat(RequestPath.of(path.encoded())).isEqualTo(path);
          assertThat(path.cleaned().isClean()).isTrue();
        });
    attempt(
        QueryString.Malformed.class,
        () -> QueryString.of(text),
        query -> {
          assertThat(QueryString.of("?" + query.raw()).canonical()).isEqualTo(query.canonical());
          assertThat(QueryString.of("?" + query.rawWithout(Set.of("token"))).has("token"))
              .isFalse();
        });
    attempt(
        IllegalArgumentException.class,
        () -> GoDuration.parse(text),
        duration -> assertThat(GoDuration.parse(GoDuration.format(duration))).isEqualTo(duration));
    attempt(ApiException.class, () -> CacheControl.of(text));
    api.send(input);
  }
}
