package org.consulkv.state.query;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.UUID;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;

/// Encodes prepared queries.
final class QueryCodec {
  private static final int ID = 1;
  private static final int NAME = 2;
  private static final int SESSION = 3;
  private static final int TOKEN = 4;
  private static final int TARGET = 5;
  private static final int DNS_TTL = 6;
  private static final int TEMPLATE_TYPE = 7;
  private static final int TEMPLATE_REGEXP = 8;
  private static final int REMOVE_EMPTY_TAGS = 9;
  private static final int CREATE_INDEX = 10;
  private static final int MODIFY_INDEX = 11;

  private static final QueryId NIL = new QueryId(new UUID(0, 0));

  static final RowCodec<PreparedQuery> QUERY =
      new RowCodec<>() {
        @Override
        public void write(PreparedQuery query, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, ID, query.id().encoded());
          ProtobufFields.text(out, NAME, query.name());
          ProtobufFields.text(out, SESSION, query.session());
          ProtobufFields.text(out, TOKEN, query.token());
          out.writeByteArray(TARGET, ServiceQueryCodec.encode(query.service()));
          ProtobufFields.text(out, DNS_TTL, query.dnsTtl());
          ProtobufFields.text(out, TEMPLATE_TYPE, query.template().type());
          ProtobufFields.text(out, TEMPLATE_REGEXP, query.template().regexp());
          ProtobufFields.flag(out, REMOVE_EMPTY_TAGS, query.template().removeEmptyTags());
          ProtobufFields.number(out, CREATE_INDEX, query.createIndex());
          ProtobufFields.number(out, MODIFY_INDEX, query.modifyIndex());
        }

        @Override
        public PreparedQuery read(CodedInputStream in) throws IOException {
          QueryId id = NIL;
          String name = "";
          String session = "";
          String token = "";
          ServiceQuery target = ServiceQuery.of("");
          String dnsTtl = "";
          String type = "";
          String regexp = "";
          boolean removeEmptyTags = false;
          long createIndex = 0;
          long modifyIndex = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case ID -> id = QueryId.decode(ProtobufFields.readBytes(in));
              case NAME -> name = in.readString();
              case SESSION -> session = in.readString();
              case TOKEN -> token = in.readString();
              case TARGET -> target = ServiceQueryCodec.decode(in.readByteArray());
              case DNS_TTL -> dnsTtl = in.readString();
              case TEMPLATE_TYPE -> type = in.readString();
              case TEMPLATE_REGEXP -> regexp = in.readString();
              case REMOVE_EMPTY_TAGS -> removeEmptyTags = in.readBool();
              case CREATE_INDEX -> createIndex = in.readUInt64();
              case MODIFY_INDEX -> modifyIndex = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new PreparedQuery(
              id,
              name,
              session,
              token,
              target,
              dnsTtl,
              new Template(type, regexp, removeEmptyTags),
              createIndex,
              modifyIndex);
        }
      };

  private QueryCodec() {}
}
