package org.consulkv.state.acl;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Grants.TemplatedPolicy;
import org.consulkv.state.codec.ProtobufFields;

/// Encodes grants.
final class GrantsCodec {
  private static final int POLICY = 1;
  private static final int SERVICE = 2;
  private static final int NODE = 3;
  private static final int TEMPLATE = 4;

  private static final int NAME = 1;
  private static final int DATACENTER = 2;
  private static final int TEMPLATE_NAME = 3;

  private GrantsCodec() {}

  /// An identity of any kind.
  private record Identity(String name, List<String> datacenters, String template) {}

  static byte[] encode(Grants grants) {
    int links =
        grants.policies().size()
            + grants.services().size()
            + grants.nodes().size()
            + grants.templates().size();
    return ProtobufFields.message(
        64 * links,
        out -> {
          for (AclId policy : grants.policies()) {
            ProtobufFields.bytes(out, POLICY, policy.encoded());
          }
          for (ServiceIdentity service : grants.services()) {
            write(out, SERVICE, new Identity(service.name(), service.datacenters(), ""));
          }
          for (NodeIdentity node : grants.nodes()) {
            write(out, NODE, new Identity(node.name(), List.of(node.datacenter()), ""));
          }
          for (TemplatedPolicy policy : grants.templates()) {
            write(
                out,
                TEMPLATE,
                new Identity(policy.name(), policy.datacenters(), policy.template()));
          }
        });
  }

  private static void write(CodedOutputStream out, int field, Identity identity)
      throws IOException {
    out.writeByteArray(
        field,
        ProtobufFields.message(
            64,
            inner -> {
              ProtobufFields.text(inner, NAME, identity.name());
              ProtobufFields.texts(inner, DATACENTER, identity.datacenters());
              ProtobufFields.text(inner, TEMPLATE_NAME, identity.template());
            }));
  }

  static Grants decode(byte[] encoded) throws IOException {
    List<AclId> policies = new ArrayList<>();
    List<ServiceIdentity> services = new ArrayList<>();
    List<NodeIdentity> nodes = new ArrayList<>();
    List<TemplatedPolicy> templates = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case POLICY -> policies.add(AclId.decode(ProtobufFields.readBytes(in)));
        case SERVICE -> {
          Identity read = read(in.readByteArray());
          services.add(new ServiceIdentity(read.name(), read.datacenters()));
        }
        case NODE -> {
          Identity read = read(in.readByteArray());
          nodes.add(new NodeIdentity(read.name(), String.join("", read.datacenters())));
        }
        case TEMPLATE -> {
          Identity read = read(in.readByteArray());
          templates.add(new TemplatedPolicy(read.template(), read.name(), read.datacenters()));
        }
        default -> in.skipField(tag);
      }
    }
    return new Grants(policies, services, nodes, templates);
  }

  private static Identity read(byte[] encoded) throws IOException {
    String name = "";
    List<String> datacenters = new ArrayList<>();
    String template = "";
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case NAME -> name = in.readString();
        case DATACENTER -> datacenters.add(in.readString());
        case TEMPLATE_NAME -> template = in.readString();
        default -> in.skipField(tag);
      }
    }
    return new Identity(name, datacenters, template);
  }
}
