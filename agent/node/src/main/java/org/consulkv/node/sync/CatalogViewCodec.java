package org.consulkv.node.sync;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.node.local.CatalogView;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.store.CommandCodec;

/// Encodes a node with its services and checks as the registrations that create them. A node that
/// does not exist has none.
final class CatalogViewCodec {
  private static final int REGISTRATION = 1;

  private CatalogViewCodec() {}

  static Bytes encode(CatalogView view) {
    List<Bytes> registrations = new ArrayList<>();
    view.node()
        .ifPresent(node -> {
          registrations.add(encode(node, Optional.empty(), view.checks()));
          view.services()
              .forEach(service -> registrations.add(encode(node, Optional.of(service), List.of())));
        });
    int size = registrations.stream().mapToInt(one -> one.length() + 8).sum();
    return Bytes.owning(
        ProtobufFields.message(
            size,
            out -> {
              for (Bytes one : registrations) {
                ProtobufFields.bytes(out, REGISTRATION, one);
              }
            }));
  }

  private static Bytes encode(Node node, Optional<Service> service, List<Check> checks) {
    return CommandCodec.encode(new Register(node, false, service, checks));
  }

  static CatalogView decode(Bytes encoded) {
    Optional<Node> node = Optional.empty();
    List<Service> services = new ArrayList<>();
    List<Check> checks = new ArrayList<>();
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (ProtobufFields.field(tag) != REGISTRATION) {
          in.skipField(tag);
        } else if (CommandCodec.read(ProtobufFields.readBytes(in)) instanceof Register found) {
          node = Optional.of(found.node());
          found.service().ifPresent(services::add);
          checks.addAll(found.checks());
        }
      }
    } catch (IOException e) {
      throw new RpcException(Reason.LOST, "malformed answer: " + e.getMessage());
    }
    return new CatalogView(node, services, checks);
  }
}
