package org.consulkv.node.query;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.query.ExecuteOptions;
import org.consulkv.server.query.PreparedQueries;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.store.CommandCodec;

/// Executes prepared queries of other datacenters on this server, with its current state.
///
/// Threading: thread-safe.
public final class RemoteQueryHandler {
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  private final Server server;

  public RemoteQueryHandler(Server server) {
    this.server = server;
  }

  public void addTo(RpcMethods services) {
    services
        .accepting(MAX_REQUEST_BYTES)
        .on(RemoteQueryMessage.METHOD, request -> RpcErrors.translate(() -> answer(request)));
  }

  private CompletableFuture<Bytes> answer(Bytes request) {
    RemoteQueryMessage call = RemoteQueryMessage.decode(request);
    return server.withToken(
        PreparedQueries.token(call.query(), call.options()), () -> execute(call));
  }

  private CompletableFuture<Bytes> execute(RemoteQueryMessage call) {
    return CompletableFuture.supplyAsync(
        () ->
            RemoteQueryMessage.encodeAnswer(
                server
                    .queries()
                    .executeHere(server.reads().snapshot(), call.query(), call.options())),
        CallWorkers::execute);
  }

  /// A prepared query for another datacenter, and its result, in protobuf's wire format.
  record RemoteQueryMessage(PreparedQuery query, ExecuteOptions options) {
    static final String METHOD = "query.execute";

    private static final int QUERY = 1;
    private static final int LIMIT = 2;
    private static final int CONNECT = 3;
    private static final int TOKEN = 4;

    private static final int INSTANCE = 1;

    Bytes encoded() {
      Bytes put = CommandCodec.encode(new QueryCommand.Put(query));
      return Bytes.owning(
          ProtobufFields.message(
              put.length() + 32,
              out -> {
                ProtobufFields.bytes(out, QUERY, put);
                ProtobufFields.number(out, LIMIT, Math.max(0, options.limit()));
                ProtobufFields.flag(out, CONNECT, options.connect());
                ProtobufFields.text(out, TOKEN, options.token());
              }));
    }

    static RemoteQueryMessage decode(Bytes encoded) {
      Optional<PreparedQuery> query = Optional.empty();
      int limit = 0;
      boolean connect = false;
      String token = "";
      try {
        CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
          switch (ProtobufFields.field(tag)) {
            case QUERY -> {
              if (CommandCodec.readRequest(
                      ProtobufFields.readBytes(in), Set.of(QueryCommand.Put.class))
                  instanceof QueryCommand.Put put) {
                query = Optional.of(put.query());
              }
            }
            case LIMIT -> limit = in.readUInt32();
            case CONNECT -> connect = in.readBool();
            case TOKEN -> token = in.readString();
            default -> in.skipField(tag);
          }
        }
      } catch (IOException e) {
        throw new RpcException(Reason.REFUSED, "malformed query: " + e.getMessage());
      }
      ExecuteOptions options = new ExecuteOptions(limit, connect, "", "", "", token);
      return new RemoteQueryMessage(
          query.orElseThrow(() -> new RpcException(Reason.REFUSED, "the query is missing")),
          options);
    }

    /// Encodes each instance as the registrations that create it. Only the first has its service.
    static Bytes encodeAnswer(List<Health> found) {
      return Bytes.owning(
          ProtobufFields.message(
              512 * found.size(),
              out -> {
                for (Health one : found) {
                  int start = 0;
                  do {
                    int end = Math.min(start + Register.MAX_CHECKS, one.checks().size());
                    Optional<Service> service =
                        start == 0 ? Optional.of(one.service()) : Optional.empty();
                    var part =
                        new Register(one.node(), false, service, one.checks().subList(start, end));
                    ProtobufFields.bytes(out, INSTANCE, CommandCodec.encode(part));
                    start = end;
                  } while (start < one.checks().size());
                }
              }));
    }

    static List<Health> decodeAnswer(Bytes encoded) {
      List<Health> found = new ArrayList<>();
      try {
        CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
          if (ProtobufFields.field(tag) != INSTANCE) {
            in.skipField(tag);
          } else if (CommandCodec.read(ProtobufFields.readBytes(in)) instanceof Register one) {
            if (one.service().isPresent()) {
              found.add(new Health(one.node(), one.service().get(), one.checks()));
            } else {
              Health last = found.removeLast();
              List<Check> checks = new ArrayList<>(last.checks());
              checks.addAll(one.checks());
              found.add(new Health(last.node(), last.service(), checks));
            }
          }
        }
      } catch (IOException e) {
        throw new RpcException(Reason.LOST, "malformed answer: " + e.getMessage());
      }
      return found;
    }
  }
}
