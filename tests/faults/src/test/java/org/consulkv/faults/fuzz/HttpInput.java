package org.consulkv.faults.fuzz;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.fuzz.Corpus.Request;
import org.consulkv.testkit.seed.Gen;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Input for one HTTP connection: some mutated requests, and a last one after which the server
/// closes the connection.
///
/// @param delimited whether the server can determine where each request ends, and must therefore
///   answer
record HttpInput(Bytes bytes, boolean delimited) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LAST = "GET /none HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
  private static final int PIPELINED = 6;

  private static final List<String> NAMES =
      List.of(
          "cas",
          "flags",
          "acquire",
          "release",
          "recurse",
          "keys",
          "separator",
          "raw",
          "stale",
          "consistent",
          "cached",
          "dc",
          "ns",
          "partition",
          "near",
          "filter",
          "passing",
          "tag",
          "node-meta",
          "pretty",
          "token",
          "enable",
          "limit",
          "id",
          "replace-existing-checks");

  private static final List<String> VALUES =
      List.of(
          "",
          "-1",
          "0",
          "1",
          "18446744073709551616",
          "%",
          "%zz",
          "%00",
          "%ff%fe",
          "true",
          "n1",
          "Node==n1",
          "((((",
          "Node%20matches%20%22(a*)*b%22",
          "Meta.x%20in%20%22",
          "not%20not");

  private static final List<String> HEADERS =
      List.of(
          "Host: y",
          "Host:",
          "Cache-Control: max-age=x",
          "Cache-Control: must-revalidate, max-age=1",
          "Accept-Encoding: gzip",
          "Content-Encoding: gzip",
          "Expect: 100-continue",
          "Expect: x",
          "Range: bytes=0-1",
          "Upgrade: h2c",
          "X-Consul-Token: \u00e9",
          "X: " + "x".repeat(9_000),
          " folded: x",
          "no colon");

  /// Headers that contradict the length of the body.
  private static final List<String> LENGTHS =
      List.of(
          "Content-Length: 5",
          "Content-Length: -1",
          "Content-Length: 99999999999999999999",
          "Transfer-Encoding: gzip",
          "Transfer-Encoding: chunked");

  static HttpInput make(Gen gen, Corpus corpus, List<String> ids) {
    MessageBuilder all = new MessageBuilder();
    boolean delimited = true;
    for (int left = gen.onceIn(4) ? gen.below(PIPELINED) : 1; left > 0; left--) {
      Request request = gen.oneOf(corpus.requests()).with(gen.oneOf(ids));
      List<String> headers = new ArrayList<>(request.headers());
      if (gen.onceIn(6)) {
        headers.add(gen.oneOf(HEADERS));
      }
      if (gen.onceIn(20)) {
        headers.add(gen.oneOf(LENGTHS));
        delimited = false;
      }
      write(gen, all, request, headers);
    }
    Bytes bytes = all.toBytes();
    if (gen.onceIn(6)) {
      bytes = Mutation.bytes(gen, bytes);
      delimited = false;
    }
    return new HttpInput(bytes.concat(Bytes.utf8(LAST)), delimited);
  }

  private static void write(Gen gen, MessageBuilder out, Request request, List<String> headers) {
    String method = gen.onceIn(15) ? gen.oneOf("GET", "PUT", "DELETE", "X") : request.method();
    Bytes body = gen.onceIn(3) ? Bytes.utf8(request.body()) : body(gen, request.body());
    out.add(method + " ").add(target(gen, request.target())).add(" HTTP/1.1\r\nHost: x\r\n");
    headers.forEach(header -> out.add(header + "\r\n"));
    if (gen.onceIn(5)) {
      chunks(gen, out.add("Transfer-Encoding: chunked\r\n\r\n"), body);
    } else {
      out.add("Content-Length: " + body.length() + "\r\n\r\n").add(body);
    }
  }

  private static Bytes target(Gen gen, String target) {
    Bytes changed = Bytes.utf8(target.replace(" ", "%20"));
    if (gen.onceIn(3)) {
      String parameter = gen.oneOf(NAMES) + gen.oneOf("=", "") + gen.oneOf(VALUES);
      changed = changed.concat(Bytes.utf8((target.contains("?") ? "&" : "?") + parameter));
    }
    return gen.onceIn(6) ? Mutation.bytes(gen, changed) : changed;
  }

  private static Bytes body(Gen gen, String body) {
    if (!body.startsWith("{") && !body.startsWith("[")) {
      return Mutation.bytes(gen, Bytes.utf8(body));
    }
    try {
      JsonNode changed = Mutation.json(gen, JSON.readTree(body));
      Bytes text = Bytes.owning(JSON.writeValueAsBytes(changed));
      return gen.onceIn(6) ? Mutation.bytes(gen, text) : text;
    } catch (JacksonException malformed) {
      return Mutation.bytes(gen, Bytes.utf8(body)); // recorded as malformed JSON
    }
  }

  private static void chunks(Gen gen, MessageBuilder out, Bytes body) {
    for (int from = 0; from < body.length(); ) {
      int to = Math.min(body.length(), from + 1 + gen.below(1 + body.length()));
      out.add(Integer.toHexString(to - from) + gen.oneOf("", "", ";x=y") + "\r\n");
      out.add(body.slice(from, to)).add("\r\n");
      from = to;
    }
    out.add("0\r\n" + gen.oneOf("", "", "X: y\r\n") + "\r\n");
  }

  @Override
  public String toString() {
    return Exchange.printable(bytes);
  }
}
