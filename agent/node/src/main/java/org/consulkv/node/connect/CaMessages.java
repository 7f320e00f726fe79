package org.consulkv.node.connect;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.server.connect.CaClient.Signed;
import org.consulkv.server.connect.CaSettings;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaCodec;

/// Encodes the calls to the certificate authority.
final class CaMessages {
  static final String ROOTS = "connect.roots";
  static final String SIGN_LEAF = "connect.sign";
  static final String SIGN_INTERMEDIATE = "connect.sign-intermediate";

  private static final int TOKEN = 1;
  private static final int SUBJECT = 2;
  private static final int PUBLIC_KEY = 3;
  private static final int INDEX = 4;
  private static final int FORWARDED = 5;

  private static final int CHAIN = 1;
  private static final int SPIFFE_ID = 2;
  private static final int SIGNER_ID = 3;
  private static final int DENIED = 5;
  private static final int RATE_LIMITED = 6;

  private CaMessages() {}

  /// @param subject the service of a leaf certificate, or the key type of an intermediate
  /// @param forwarded whether a follower sent it, so that it must not be forwarded again
  record Request(String token, String subject, Bytes publicKey, long index, boolean forwarded) {
    static Request forRoots(long index) {
      return new Request("", "", Bytes.EMPTY, index, false);
    }

    static Request toSign(String token, String subject, Bytes publicKey) {
      return new Request(token, subject, publicKey, 0, false);
    }

    Request forward() {
      return new Request(token, subject, publicKey, 0, true);
    }

    Bytes encode() {
      return Bytes.owning(
          ProtobufFields.message(
              256,
              out -> {
                ProtobufFields.text(out, TOKEN, token);
                ProtobufFields.text(out, SUBJECT, subject);
                ProtobufFields.bytes(out, PUBLIC_KEY, publicKey);
                ProtobufFields.number(out, INDEX, index);
                ProtobufFields.flag(out, FORWARDED, forwarded);
              }));
    }

    /// Omits the token.
    @Override
    public String toString() {
      return "Request[subject=" + subject + "]";
    }
  }

  static Request request(Bytes encoded) {
    String token = "";
    String subject = "";
    Bytes key = Bytes.EMPTY;
    long index = 0;
    boolean forwarded = false;
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case TOKEN -> token = in.readString();
          case SUBJECT -> subject = in.readString();
          case PUBLIC_KEY -> key = ProtobufFields.readBytes(in);
          case INDEX -> index = in.readUInt64();
          case FORWARDED -> forwarded = in.readBool();
          default -> in.skipField(tag);
        }
      }
    } catch (IOException e) {
      throw malformed(e);
    }
    return new Request(token, subject, key, index, forwarded);
  }

  /// Encodes only the public part.
  static Bytes encode(ServiceCa ca) {
    ServiceCa sent = ca.publicPart().withConfig(new CaSettings(ca.config()).forAgents());
    return Bytes.owning(ServiceCaCodec.SERVICE_CA.encode(sent));
  }

  static Bytes encode(Signed signed) {
    return Bytes.owning(
        ProtobufFields.message(
            4096,
            out -> {
              ProtobufFields.texts(out, CHAIN, signed.chain());
              ProtobufFields.text(out, SPIFFE_ID, signed.uri());
              ProtobufFields.text(out, SIGNER_ID, signed.signerId());
              ProtobufFields.number(out, INDEX, signed.caIndex());
            }));
  }

  /// Encodes the two refusals that callers must distinguish from others, and throws all others.
  static Bytes refusal(ApiException error) {
    int field =
        switch (error.kind()) {
          case FORBIDDEN -> DENIED;
          case TOO_MANY_REQUESTS -> RATE_LIMITED;
          default -> throw error;
        };
    return Bytes.owning(
        ProtobufFields.message(
            64, out -> out.writeString(field, String.valueOf(error.getMessage()))));
  }

  static ServiceCa roots(Bytes encoded) {
    try {
      return ServiceCaCodec.SERVICE_CA.decode(encoded.shared());
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /// @throws ApiException if the response is a refusal
  static Signed signed(Bytes encoded) {
    List<String> chain = new ArrayList<>();
    String uri = "";
    String signer = "";
    long index = 0;
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (ProtobufFields.field(tag)) {
          case CHAIN -> chain.add(in.readString());
          case SPIFFE_ID -> uri = in.readString();
          case SIGNER_ID -> signer = in.readString();
          case INDEX -> index = in.readUInt64();
          case DENIED -> throw new ApiException(ErrorKind.FORBIDDEN, in.readString());
          case RATE_LIMITED -> throw new ApiException(ErrorKind.TOO_MANY_REQUESTS, in.readString());
          default -> in.skipField(tag);
        }
      }
      if (chain.isEmpty()) {
        throw new IOException("no certificate");
      }
    } catch (IOException e) {
      throw malformed(e);
    }
    return new Signed(chain, uri, signer, index);
  }

  private static ApiException malformed(IOException cause) {
    return new ApiException(ErrorKind.REFUSED, "malformed certificate message", cause);
  }
}
