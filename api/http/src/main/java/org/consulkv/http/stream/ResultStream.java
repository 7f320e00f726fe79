package org.consulkv.http.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.digest.Sha256;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.server.format.text.GoNumberParser;
import org.jspecify.annotations.Nullable;

/// A stream of whole results. Its polls are the ordinary blocking queries of the endpoint.
///
/// An event's id is `INDEX-DIGEST`. The same index has another result in another timeline or with
/// other permissions, so the digest of the result decides whether a client that resumes has it.
///
/// Threading: confined to the connection's event loop.
final class ResultStream extends EventStream {
  private static final Set<String> REPLACED = Set.of("index", "hash", "wait", "pretty");
  private static final Set<String> REPLACED_OR_STALE =
      Set.of("index", "hash", "wait", "pretty", "stale", "max_stale", "cached");
  private static final byte[] NULL = "null".getBytes(UTF_8);

  private static final Pattern ID = Pattern.compile("(\\d{1,20})-([0-9a-f]{16})");

  /// The id of a long result is sent before its digest is known. No result matches this one.
  private static final String UNKNOWN_DIGEST = "0".repeat(16);

  /// Coalesced queries share a body, which each event loop hashes only once.
  private static final ThreadLocal<@Nullable HashedBody> LAST_HASHED = new ThreadLocal<>();

  private record HashedBody(WeakReference<byte[]> body, String digest) {}

  private final boolean byHash;
  private final String clientParameters;

  /// The hash of the result that the client has; null if it has sent a plain index and no poll has
  /// returned yet.
  private @Nullable String digest;

  /// Whether the next poll, and whether the current one, must not be stale.
  private boolean confirmsNext;

  private boolean confirms;

  ResultStream(ApiRequest request, EventFormat format) {
    super(request, format);
    byHash = request.route().has(Route.Trait.BLOCKS_ON_HASH);
    clientParameters = request.query().rawWithout(REPLACED);
    String header = request.header(LAST_EVENT_ID);
    position = header.isEmpty() ? request.query().first(cursorName()) : header;
    Matcher id = ID.matcher(position);
    if (!byHash && id.matches()) {
      position = id.group(1);
      digest = id.group(2);
    }
    if (!byHash && !position.isEmpty() && !GoNumberParser.isUnsigned(position)) {
      throw ApiRequest.badRequest(
          "Invalid "
              + (header.isEmpty() ? "index" : LAST_EVENT_ID)
              + ": must be an index, or the unchanged ID of an event of this stream");
    }
  }

  private String cursorName() {
    return byHash ? "hash" : "index";
  }

  private String idOf(Response reply) {
    return byHash ? reply.headerValue(Headers.CONTENT_HASH) : reply.indexText();
  }

  @Override
  String parameters(boolean blocks) {
    confirms = confirmsNext;
    confirmsNext = false;
    if (confirms) {
      return "leader&" + request.query().rawWithout(REPLACED_OR_STALE);
    }
    return blocks ? cursorName() + "=" + position + "&" + clientParameters : clientParameters;
  }

  @Override
  boolean isResult(Response reply) {
    boolean isJson = reply.headerValue(Response.CONTENT_TYPE).equals("application/json");
    return ((reply.status() == 200 && isJson) || reply.status() == 404) && !idOf(reply).isEmpty();
  }

  @Override
  void deliver(Response reply) {
    String id = idOf(reply);
    if (!confirms && isBehind(id)) {
      // Either a stale server has answered, or a snapshot was restored: the leader knows which.
      reply.release();
      confirmsNext = true;
      poll(false);
    } else if (!reply.isLong()) {
      deliverWhole(reply, id);
    } else if (id.equals(position)) {
      compareLong(reply);
    } else {
      deliverLong(reply, id);
    }
  }

  private boolean isBehind(String id) {
    return !byHash
        && !position.isEmpty()
        && Long.compareUnsigned(Long.parseUnsignedLong(id), Long.parseUnsignedLong(position)) < 0;
  }

  private void deliverWhole(Response reply, String id) {
    byte[] body = reply.status() == 200 ? reply.takeBody() : NULL;
    reply.release();
    String current = withVerdict(digestOf(body), isBelowThreshold(reply));
    if (digest == null ? id.equals(position) : current.equals(digest)) {
      output().write(format.heartbeat(eventId(id, current)));
    } else {
      output().write(prefix(reply, id, current), body, suffix());
    }
    advance(id, current);
  }

  private void deliverLong(Response reply, String id) {
    boolean belowThreshold = isBelowThreshold(reply);
    MessageDigest hash = Sha256.newDigest();
    transfer(
        reply,
        (body, out) -> {
          out.write(prefix(reply, id, UNKNOWN_DIGEST));
          body.writeTo(new DigestOutputStream(out, hash));
          out.write(suffix());
        },
        () -> advance(id, withVerdict(shortened(hash.digest()), belowThreshold)));
  }

  /// A result with the known index differs if the caller's permissions have changed. A long one
  /// cannot be kept in memory, so it is then read a second time.
  private void compareLong(Response reply) {
    boolean belowThreshold = isBelowThreshold(reply);
    MessageDigest hash = Sha256.newDigest();
    transfer(
        reply,
        (body, _) -> body.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), hash)),
        () -> {
          String current = withVerdict(shortened(hash.digest()), belowThreshold);
          if (digest == null || current.equals(digest)) {
            output().write(format.heartbeat(eventId(position, current)));
            advance(position, current);
          } else {
            position = "";
            poll(false);
          }
        });
  }

  private void advance(String id, String current) {
    position = id;
    digest = current;
    proceed();
  }

  private String eventId(String id, String resultDigest) {
    return byHash ? id : id + "-" + resultDigest;
  }

  /// The event up to the value of its last field, which is the body of the response.
  private byte[] prefix(Response reply, String id, String resultDigest) {
    String eventId = eventId(id, resultDigest);
    StringBuilder event = new StringBuilder(format.prefix("result", eventId));
    event.append("{\"Type\":\"result\",\"ID\":\"").append(eventId).append('"');
    if (!byHash) {
      event.append(",\"Index\":").append(id);
    }
    event.append(",\"Status\":").append(reply.status());
    if (!reply.headerValue(Headers.FILTERED).isEmpty()) {
      event.append(",\"Filtered\":true");
    }
    if (isBelowThreshold(reply)) {
      event.append(",\"BelowThreshold\":true");
    }
    return event.append(",\"Result\":").toString().getBytes(UTF_8);
  }

  private static boolean isBelowThreshold(Response reply) {
    return !reply.headerValue(Headers.BELOW_THRESHOLD).isEmpty();
  }

  /// The digest of a result. It includes the verdict, which can change while the body does not.
  private static String withVerdict(String bodyDigest, boolean belowThreshold) {
    return belowThreshold
        ? HexFormat.of().toHexDigits(~HexFormat.fromHexDigitsToLong(bodyDigest))
        : bodyDigest;
  }

  private byte[] suffix() {
    return ("}" + format.suffix()).getBytes(UTF_8);
  }

  private static String digestOf(byte[] body) {
    HashedBody last = LAST_HASHED.get();
    if (last == null || !last.body().refersTo(body)) {
      last = new HashedBody(new WeakReference<>(body), shortened(Sha256.of(body)));
      LAST_HASHED.set(last);
    }
    return last.digest();
  }

  private static String shortened(byte[] hash) {
    return HexFormat.of().formatHex(hash, 0, Long.BYTES);
  }
}
