package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.consulkv.protocol.http.Response;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Lookups for [HealthThresholdTest], whose results are reduced to a [#summary].
final class ThresholdLookups {
  private static final String HEADER = "X-Consul-Below-Threshold";
  private static final String BELOW = "below";

  private ThresholdLookups() {}

  /// The digits of the addresses or keys in a text, such as `1 3`, and then the verdict.
  static String summary(String text, boolean below) {
    List<String> found =
        new ArrayList<>(
            Pattern.compile("(?:10\\.0\\.0\\.|/k)(\\d)")
                .matcher(text)
                .results()
                .map(it -> it.group(1))
                .distinct()
                .sorted()
                .toList());
    if (below) {
      found.add(BELOW);
    }
    return String.join(" ", found);
  }

  static String http(TestAgent agent, String path) {
    try (Response response = agent.client().get("/v1/" + path).send()) {
      return summary(response.text(), response.header(HEADER).equals("true"));
    }
  }

  static String dns(TestAgent agent, String name) {
    var resolver =
        new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), agent.dnsPort));
    try {
      Message response =
          resolver.send(
              Message.newQuery(
                  Record.newRecord(Name.fromString(name + ".consul."), Type.A, DClass.IN)));
      return summary(
          response.getSection(Section.ANSWER).toString(),
          response.getOPT().getOptions().toString().contains("below its health threshold"));
    } catch (IOException e) {
      throw new AssertionError("no DNS response for " + name, e);
    }
  }

  /// Starts a blocking query for the next change.
  static CompletableFuture<String> next(TestAgent agent, String path) {
    try (Response now = agent.client().get("/v1/" + path).send()) {
      String blocking = path + "&index=" + now.header("X-Consul-Index");
      return CompletableFuture.supplyAsync(() -> http(agent, blocking), Thread::startVirtualThread);
    }
  }

  static BufferedReader events(Response stream) {
    return new BufferedReader(new InputStreamReader(stream.body(), UTF_8));
  }

  static Response stream(TestAgent agent, String path) {
    return agent.client().get("/v1/" + path).header("Accept", "application/x-ndjson").send();
  }

  static String nextEvent(BufferedReader events) throws IOException {
    String event = events.readLine();
    while (event.contains("\"heartbeat\"")) {
      event = events.readLine();
    }
    return event;
  }

  static String until(BufferedReader events, String end) throws IOException {
    var text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      text.append(nextEvent(events));
    }
    return summary(text.toString(), false);
  }
}
