package org.consulkv.state.catalog;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.codec.ProtobufFields;

/// Encodes the configuration of proxies.
final class ProxyCodec {
  private static final int SIZE_HINT = 256;

  private ProxyCodec() {}

  static byte[] bytes(Proxy proxy) {
    return ProtobufFields.message(SIZE_HINT, out -> write(proxy, out));
  }

  private static void write(Proxy proxy, CodedOutputStream out) throws IOException {
    ProtobufFields.text(out, 1, proxy.destinationServiceName());
    ProtobufFields.text(out, 2, proxy.destinationServiceId());
    ProtobufFields.text(out, 3, proxy.localServiceAddress());
    out.writeSInt32(4, proxy.localServicePort());
    ProtobufFields.text(out, 5, proxy.localServiceSocketPath());
    ProtobufFields.text(out, 6, proxy.mode());
    out.writeSInt32(7, proxy.outboundListenerPort());
    ProtobufFields.flag(out, 8, proxy.dialedDirectly());
    ProtobufFields.text(out, 9, proxy.meshGateway());
    ProtobufFields.text(out, 10, proxy.config());
    ProtobufFields.text(out, 11, proxy.expose());
    for (Upstream upstream : proxy.upstreams()) {
      out.writeByteArray(12, ProtobufFields.message(SIZE_HINT, inner -> write(upstream, inner)));
    }
  }

  private static void write(Upstream upstream, CodedOutputStream out) throws IOException {
    ProtobufFields.text(out, 1, upstream.destinationType());
    ProtobufFields.text(out, 2, upstream.destinationName());
    ProtobufFields.text(out, 3, upstream.datacenter());
    ProtobufFields.text(out, 4, upstream.localBindAddress());
    out.writeSInt32(5, upstream.localBindPort());
    ProtobufFields.text(out, 6, upstream.localBindSocketPath());
    ProtobufFields.text(out, 7, upstream.localBindSocketMode());
    ProtobufFields.text(out, 8, upstream.meshGateway());
    ProtobufFields.text(out, 9, upstream.config());
  }

  static Proxy read(byte[] message) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(message);
    String[] texts = emptyTexts(12);
    int localServicePort = 0;
    int outboundListenerPort = 0;
    boolean dialedDirectly = false;
    List<Upstream> upstreams = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = ProtobufFields.field(tag);
      switch (field) {
        case 1, 2, 3, 5, 6, 9, 10, 11 -> texts[field] = in.readString();
        case 4 -> localServicePort = in.readSInt32();
        case 7 -> outboundListenerPort = in.readSInt32();
        case 8 -> dialedDirectly = in.readBool();
        case 12 ->
            ProtobufFields.add(
                upstreams, upstream(in.readByteArray()), Proxy.MAX_UPSTREAMS, "upstreams");
        default -> in.skipField(tag);
      }
    }
    return new Proxy(
        texts[1],
        texts[2],
        texts[3],
        localServicePort,
        texts[5],
        texts[6],
        outboundListenerPort,
        dialedDirectly,
        texts[9],
        texts[10],
        texts[11],
        upstreams);
  }

  private static Upstream upstream(byte[] message) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(message);
    String[] texts = emptyTexts(10);
    int localBindPort = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = ProtobufFields.field(tag);
      switch (field) {
        case 1, 2, 3, 4, 6, 7, 8, 9 -> texts[field] = in.readString();
        case 5 -> localBindPort = in.readSInt32();
        default -> in.skipField(tag);
      }
    }
    return new Upstream(
        texts[1],
        texts[2],
        texts[3],
        texts[4],
        localBindPort,
        texts[6],
        texts[7],
        texts[8],
        texts[9]);
  }

  /// An array for text fields, indexed by field number.
  private static String[] emptyTexts(int size) {
    String[] texts = new String[size];
    java.util.Arrays.fill(texts, "");
    return texts;
  }
}
