package org.consulkv.state.session;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.session.Session.Behavior;
import org.jspecify.annotations.Nullable;

/// Encodes sessions.
public final class SessionCodec {
  private SessionCodec() {}

  private static final int ID = 1;
  private static final int NAME = 2;
  private static final int NODE = 3;
  private static final int LOCK_DELAY_NANOS = 4;
  private static final int DELETES = 5;
  private static final int TTL = 6;
  private static final int CHECK = 7;
  private static final int NODE_CHECK = 8;
  private static final int SERVICE_CHECK = 9;
  private static final int CREATE_INDEX = 10;
  private static final int MODIFY_INDEX = 11;
  private static final int NO_NODE_CHECKS = 12;
  private static final int HAS_SERVICE_CHECKS = 13;

  private static final SessionId NIL = new SessionId(new UUID(0, 0));

  public static final RowCodec<Session> SESSION =
      new RowCodec<>() {
        @Override
        public void write(Session session, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, ID, session.id().encoded());
          ProtobufFields.text(out, NAME, session.name());
          ProtobufFields.text(out, NODE, session.node());
          ProtobufFields.number(out, LOCK_DELAY_NANOS, session.lockDelay().toNanos());
          ProtobufFields.flag(out, DELETES, session.behavior() == Behavior.DELETE);
          ProtobufFields.text(out, TTL, session.ttl());
          ProtobufFields.texts(out, CHECK, session.checks());
          ProtobufFields.texts(out, NODE_CHECK, orEmpty(session.nodeChecks()));
          ProtobufFields.texts(out, SERVICE_CHECK, orEmpty(session.serviceChecks()));
          ProtobufFields.number(out, CREATE_INDEX, session.createIndex());
          ProtobufFields.number(out, MODIFY_INDEX, session.modifyIndex());
          ProtobufFields.flag(out, NO_NODE_CHECKS, session.nodeChecks() == null);
          ProtobufFields.flag(out, HAS_SERVICE_CHECKS, session.serviceChecks() != null);
        }

        @Override
        public Session read(CodedInputStream in) throws IOException {
          SessionId id = NIL;
          String name = "";
          String node = "";
          Duration lockDelay = Duration.ZERO;
          Behavior behavior = Behavior.RELEASE;
          String ttl = "";
          List<String> checks = new ArrayList<>();
          List<String> nodeChecks = new ArrayList<>();
          List<String> serviceChecks = new ArrayList<>();
          long createIndex = 0;
          long modifyIndex = 0;
          boolean noNodeChecks = false;
          boolean hasServiceChecks = false;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case ID -> id = SessionId.decode(ProtobufFields.readBytes(in));
              case NAME -> name = in.readString();
              case NODE -> node = in.readString();
              case LOCK_DELAY_NANOS -> lockDelay = Duration.ofNanos(in.readUInt64());
              case DELETES -> behavior = in.readBool() ? Behavior.DELETE : Behavior.RELEASE;
              case TTL -> ttl = in.readString();
              case CHECK -> checks.add(in.readString());
              case NODE_CHECK -> nodeChecks.add(in.readString());
              case SERVICE_CHECK -> serviceChecks.add(in.readString());
              case CREATE_INDEX -> createIndex = in.readUInt64();
              case MODIFY_INDEX -> modifyIndex = in.readUInt64();
              case NO_NODE_CHECKS -> noNodeChecks = in.readBool();
              case HAS_SERVICE_CHECKS -> hasServiceChecks = in.readBool();
              default -> in.skipField(tag);
            }
          }
          return new Session(
              id,
              name,
              node,
              lockDelay,
              behavior,
              ttl,
              checks,
              noNodeChecks ? null : nodeChecks,
              hasServiceChecks || !serviceChecks.isEmpty() ? serviceChecks : null,
              createIndex,
              modifyIndex);
        }
      };

  private static List<String> orEmpty(@Nullable List<String> list) {
    return list == null ? List.of() : list;
  }
}
