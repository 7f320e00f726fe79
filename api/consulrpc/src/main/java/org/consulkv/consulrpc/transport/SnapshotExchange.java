package org.consulkv.consulrpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.consulrpc.api.ApiResponse;
import org.consulkv.consulrpc.api.ApiStreams;
import org.consulkv.consulrpc.api.ErrorTexts;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.wire.WireDecoder;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.rpc.ForeignConnection;
import org.jspecify.annotations.Nullable;

/// Saves or restores a snapshot through `/v1/snapshot`. The request and the reply are each a
/// MessagePack map, followed by the archive if there is one.
///
/// A save returns this project's own format, because Consul's cannot hold all of the state, and the
/// protocol has no place for a warning. Consul's command line verifies only the layout and the
/// checksums of an archive, which are the same in both.
///
/// Threading: reads the request on the event loop of the connection; a virtual thread answers it.
final class SnapshotExchange extends PrefaceDecoder {
  private static final int MAX_REQUEST_BYTES = 4 << 10;
  private static final long SAVE = 0;
  private static final long RESTORE = 1;
  private static final Set<String> FIELDS = Set.of("Op", "Datacenter", "Token", "AllowStale");

  private final ForeignConnection connection;
  private final ApiStreams api;
  private final MsgScanner scanner = new MsgScanner();

  /// @param unknown the names of other fields that have a value
  private record Request(
      long operation, String datacenter, String token, boolean stale, List<String> unknown) {}

  SnapshotExchange(ForeignConnection connection, ApiStreams api) {
    super(connection.limits().handshakeTimeout());
    this.connection = connection;
    this.api = api;
    scanner.expect(1);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    boolean _ = context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    super.handlerAdded(context);
  }

  @Override
  Outcome read(ByteBuf in) throws MalformedException {
    int count = Math.min(in.readableBytes(), MAX_REQUEST_BYTES);
    if (!scanner.scan(ByteBufUtil.getBytes(in, in.readerIndex(), count), count)
        || scanner.position() > count) {
      return count == MAX_REQUEST_BYTES ? Outcome.REFUSED : Outcome.INCOMPLETE;
    }
    byte[] encoded = ByteBufUtil.getBytes(in.readSlice((int) scanner.position()));
    MsgMap fields = new MsgReader(Bytes.owning(encoded)).map();
    var request =
        new Request(
            fields.integer("Op"),
            fields.text("Datacenter"),
            fields.text("Token"),
            fields.bool("AllowStale"),
            fields.names().stream()
                .filter(name -> !FIELDS.contains(name))
                .filter(name -> !WireDecoder.isEmpty(fields.entries().get(name)))
                .toList());
    connection.serveStream(
        (archive, out) -> answer(request, archive, out),
        (_, out) -> fail(out, new RpcException(Reason.REFUSED, "too many streams are open")));
    return Outcome.ACCEPTED;
  }

  private void answer(Request request, InputStream archive, OutputStream out) throws IOException {
    var response = new Response(out);
    try {
      api.exchange(translate(request), archive, response);
      response.requireOk();
    } catch (RuntimeException e) {
      if (response.hasReplied()) {
        throw e;
      }
      fail(out, e);
    }
  }

  private static HttpEquivalent translate(Request request) {
    if (!request.unknown().isEmpty()) {
      throw new RpcException(Reason.REFUSED, "unknown field " + request.unknown().getFirst());
    }
    if (request.operation() != SAVE && request.operation() != RESTORE) {
      throw new RpcException(Reason.REFUSED, "unknown snapshot operation " + request.operation());
    }
    HttpEquivalent translated =
        request.operation() == SAVE
            ? HttpEquivalent.get("/v1/snapshot").with("stale", request.stale())
            : HttpEquivalent.put("/v1/snapshot");
    return translated.with("dc", request.datacenter()).token(request.token());
  }

  private static void fail(OutputStream out, RuntimeException error) throws IOException {
    reply(out, ErrorTexts.of(error), 0, false, Duration.ZERO);
  }

  private static void reply(
      OutputStream out, String error, long index, boolean knownLeader, Duration lastContact)
      throws IOException {
    MsgWriter reply = new MsgWriter().map(7);
    reply.text("Backend").integer(0);
    reply.text("ConsistencyLevel").text("");
    reply.text("Error").text(error);
    reply.text("Index").unsigned(index);
    reply.text("KnownLeader").bool(knownLeader);
    reply.text("LastContact").integer(lastContact.toNanos());
    reply.text("NotModified").bool(false);
    out.write(reply.toBytes().shared());
  }

  /// Relays a successful response, and collects the text of any other.
  private static final class Response implements ApiStreams.Receiver {
    private final OutputStream out;
    private final ByteArrayOutputStream error = new ByteArrayOutputStream();
    private @Nullable ApiResponse head;

    Response(OutputStream out) {
      this.out = out;
    }

    @Override
    public OutputStream begin(ApiResponse received) throws IOException {
      head = received;
      if (!hasReplied()) {
        return error;
      }
      reply(out, "", received.index(), received.knownLeader(), received.lastContact());
      return out;
    }

    boolean hasReplied() {
      return head != null && head.status() == 200;
    }

    void requireOk() {
      int status = head == null ? 500 : head.status();
      var _ = new ApiResponse(status, 0, "", Bytes.owning(error.toByteArray())).requireOk();
    }
  }
}
