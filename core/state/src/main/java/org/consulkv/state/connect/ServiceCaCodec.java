package org.consulkv.state.connect;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.CommandKind;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCodec;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Encodes the certificate authority for services and its commands.
public final class ServiceCaCodec {
  private static final int TRUST_DOMAIN = 1;
  private static final int CONFIG = 2;
  private static final int ROOT_TRUSTED_UNTIL = 3; // precedes each ROOT
  private static final int ROOT = 4;
  private static final int SIGNER = 5;
  private static final int CHAIN = 6;
  private static final int PRIVATE_KEY = 7;
  private static final int ENCRYPTION_KEY_ID = 8;
  private static final int CREATE_INDEX = 9;
  private static final int MODIFY_INDEX = 10;

  public static final RowCodec<ServiceCa> ROW =
      new RowCodec<>() {
        @Override
        public void write(ServiceCa ca, CodedOutputStream out) throws IOException {
          ProtobufFields.text(out, TRUST_DOMAIN, ca.trustDomain());
          out.writeByteArray(CONFIG, ConfigCodec.encode(ca.config()));
          for (ServiceCa.Root root : ca.roots()) {
            out.writeUInt64(ROOT_TRUSTED_UNTIL, root.trustedUntilMillis());
            out.writeString(ROOT, root.certificate());
          }
          ProtobufFields.text(out, SIGNER, ca.signer().certificate());
          ProtobufFields.texts(out, CHAIN, ca.signer().chain());
          ProtobufFields.bytes(out, PRIVATE_KEY, ca.signer().privateKey());
          ProtobufFields.text(out, ENCRYPTION_KEY_ID, ca.signer().encryptionKeyId());
          ProtobufFields.number(out, CREATE_INDEX, ca.createIndex());
          ProtobufFields.number(out, MODIFY_INDEX, ca.modifyIndex());
        }

        @Override
        public ServiceCa read(CodedInputStream in) throws IOException {
          String domain = "";
          Fields config = Fields.NONE;
          long trustedUntil = 0;
          List<ServiceCa.Root> roots = new ArrayList<>();
          String signer = "";
          List<String> chain = new ArrayList<>();
          Bytes key = Bytes.EMPTY;
          String keyId = "";
          long created = 0;
          long modified = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case TRUST_DOMAIN -> domain = in.readString();
              case CONFIG ->
                  config = ConfigCodec.decode(in.readByteArray()) instanceof Fields f ? f : config;
              case ROOT_TRUSTED_UNTIL -> trustedUntil = in.readUInt64();
              case ROOT -> roots.add(new ServiceCa.Root(in.readString(), trustedUntil));
              case SIGNER -> signer = in.readString();
              case CHAIN -> chain.add(in.readString());
              case PRIVATE_KEY -> key = ProtobufFields.readBytes(in);
              case ENCRYPTION_KEY_ID -> keyId = in.readString();
              case CREATE_INDEX -> created = in.readUInt64();
              case MODIFY_INDEX -> modified = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new ServiceCa(
              domain,
              config,
              roots,
              new ServiceCa.Signer(signer, chain, key, keyId),
              created,
              modified);
        }
      };

  public static final List<CommandKind<?>> KINDS =
      List.of(
          new CommandKind<>(
              121,
              ServiceCaCommand.Replace.class,
              _ -> 4096,
              (replace, out) -> ROW.write(replace.ca(), out),
              in -> new ServiceCaCommand.Replace(ROW.read(in))));

  private ServiceCaCodec() {}
}
