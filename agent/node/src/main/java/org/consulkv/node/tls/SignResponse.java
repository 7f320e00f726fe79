package org.consulkv.node.tls;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import org.consulkv.ports.Bytes;
import org.consulkv.state.codec.ProtobufFields;

/// The response to a [SignRequest]. Certificates are in PEM.
///
/// @param verifyHostname the server's `verify_server_hostname`

record SignResponse(String certificate, String root, boolean verifyHostname) {
  private static final int CERTIFICATE = 1;
  private static final int ROOT = 2;
  private static final int VERIFY_HOSTNAME = 3;

  Bytes encode() {
    return Bytes.owning(
        ProtobufFields.message(
            1024,
            out -> {
              ProtobufFields.text(out, CERTIFICATE, certificate);
              ProtobufFields.text(out, ROOT, root);
              ProtobufFields.flag(out, VERIFY_HOSTNAME, verifyHostname);
            }));
  }

  static SignResponse decode(Bytes encoded) throws IOException {
    String certificate = "";
    String root = "";
    boolean verifyHostname = false;
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case CERTIFICATE -> certificate = in.readString();
        case ROOT -> root = in.readString();
        case VERIFY_HOSTNAME -> verifyHostname = in.readBool();
        default -> in.skipField(tag);
      }
    }
    return new SignResponse(certificate, root, verifyHostname);
  }
}
