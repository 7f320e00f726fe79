package org.consulkv.node.tls;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.ProtobufFields;

/// A client agent's request for a certificate.
///
/// @param publicKey an elliptic curve key, encoded as in certificates
record SignRequest(
    String node, String token, Bytes publicKey, List<String> dnsNames, List<String> addresses) {
  private static final int NODE = 1;
  private static final int TOKEN = 2;
  private static final int PUBLIC_KEY = 3;
  private static final int DNS_NAMES = 4;
  private static final int ADDRESSES = 5;

  static final String METHOD = "auto-encrypt.sign";

  SignRequest {
    dnsNames = List.copyOf(dnsNames);
    addresses = List.copyOf(addresses);
  }

  /// Omits the token.
  @Override
  public String toString() {
    return "SignRequest[node=" + node + "]";
  }

  Bytes encode() {
    return Bytes.owning(
        ProtobufFields.message(
            1024,
            out -> {
              ProtobufFields.text(out, NODE, node);
              ProtobufFields.text(out, TOKEN, token);
              ProtobufFields.bytes(out, PUBLIC_KEY, publicKey);
              ProtobufFields.texts(out, DNS_NAMES, dnsNames);
              ProtobufFields.texts(out, ADDRESSES, addresses);
            }));
  }

  static SignRequest decode(Bytes encoded) throws IOException {
    String node = "";
    String token = "";
    Bytes publicKey = Bytes.EMPTY;
    List<String> dnsNames = new ArrayList<>();
    List<String> addresses = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case NODE -> node = in.readString();
        case TOKEN -> token = in.readString();
        case PUBLIC_KEY -> publicKey = ProtobufFields.readBytes(in);
        case DNS_NAMES -> dnsNames.add(in.readString());
        case ADDRESSES -> addresses.add(in.readString());
        default -> in.skipField(tag);
      }
    }
    return new SignRequest(node, token, publicKey, dnsNames, addresses);
  }
}
