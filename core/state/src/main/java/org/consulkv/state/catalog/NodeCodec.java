package org.consulkv.state.catalog;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.Map;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.ProtobufFields;
import org.jspecify.annotations.Nullable;

/// Encodes nodes.
public final class NodeCodec {
  private static final int ID = 1;
  private static final int NAME = 2;
  private static final int ADDRESS = 3;
  private static final int DATACENTER = 4;
  private static final int TAGGED_ADDRESS = 5;
  private static final int META = 6;
  private static final int HAS_TAGGED_ADDRESSES = 7;
  private static final int HAS_META = 8;
  private static final int CREATE_INDEX = 9;
  private static final int MODIFY_INDEX = 10;

  public static final RowCodec<Node> NODE =
      new RowCodec<>() {
        @Override
        public void write(Node node, CodedOutputStream out) throws IOException {
          ProtobufFields.text(out, ID, node.id());
          ProtobufFields.text(out, NAME, node.name());
          ProtobufFields.text(out, ADDRESS, node.address());
          ProtobufFields.text(out, DATACENTER, node.datacenter());
          ProtobufFields.map(out, TAGGED_ADDRESS, HAS_TAGGED_ADDRESSES, node.taggedAddresses());
          ProtobufFields.map(out, META, HAS_META, node.meta());
          ProtobufFields.number(out, CREATE_INDEX, node.createIndex());
          ProtobufFields.number(out, MODIFY_INDEX, node.modifyIndex());
        }

        @Override
        public Node read(CodedInputStream in) throws IOException {
          String id = "";
          String name = "";
          String address = "";
          String datacenter = "";
          @Nullable Map<String, String> taggedAddresses = null;
          @Nullable Map<String, String> meta = null;
          long createIndex = 0;
          long modifyIndex = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case ID -> id = in.readString();
              case NAME -> name = in.readString();
              case ADDRESS -> address = in.readString();
              case DATACENTER -> datacenter = in.readString();
              case TAGGED_ADDRESS ->
                  taggedAddresses = ProtobufFields.readEntry(in, taggedAddresses);
              case META -> meta = ProtobufFields.readEntry(in, meta);
              case HAS_TAGGED_ADDRESSES ->
                  taggedAddresses = ProtobufFields.present(in, taggedAddresses);
              case HAS_META -> meta = ProtobufFields.present(in, meta);
              case CREATE_INDEX -> createIndex = in.readUInt64();
              case MODIFY_INDEX -> modifyIndex = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new Node(
              id, name, address, datacenter, taggedAddresses, meta, createIndex, modifyIndex);
        }
      };

  private NodeCodec() {}
}
