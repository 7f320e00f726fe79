package org.consulkv.state.query;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.FailoverTarget;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.jspecify.annotations.Nullable;

/// Encodes what a prepared query searches for.
final class ServiceQueryCodec {
  private static final int SERVICE = 1;
  private static final int NEAREST_N = 2;
  private static final int DATACENTER = 3;
  private static final int HAS_DATACENTERS = 4;
  private static final int ONLY_PASSING = 5;
  private static final int IGNORED_CHECK = 6;
  private static final int HAS_IGNORED_CHECKS = 7;
  private static final int NEAR = 8;
  private static final int TAG = 9;
  private static final int HAS_TAGS = 10;
  private static final int NODE_META = 11;
  private static final int HAS_NODE_META = 12;
  private static final int SERVICE_META = 13;
  private static final int HAS_SERVICE_META = 14;
  private static final int CONNECT = 15;
  private static final int FAILOVER_TARGET = 16;
  private static final int HAS_FAILOVER_TARGETS = 17;

  private ServiceQueryCodec() {}

  static byte[] encode(ServiceQuery target) {
    return ProtobufFields.message(256, out -> write(target, out));
  }

  private static void write(ServiceQuery target, CodedOutputStream out) throws IOException {
    ProtobufFields.text(out, SERVICE, target.service());
    ProtobufFields.number(out, NEAREST_N, target.failover().nearestN());
    ProtobufFields.texts(out, DATACENTER, HAS_DATACENTERS, target.failover().datacenters());
    ProtobufFields.flag(out, ONLY_PASSING, target.onlyPassing());
    ProtobufFields.texts(out, IGNORED_CHECK, HAS_IGNORED_CHECKS, target.ignoreCheckIds());
    ProtobufFields.text(out, NEAR, target.near());
    ProtobufFields.texts(out, TAG, HAS_TAGS, target.tags());
    ProtobufFields.map(out, NODE_META, HAS_NODE_META, target.nodeMeta());
    ProtobufFields.map(out, SERVICE_META, HAS_SERVICE_META, target.serviceMeta());
    ProtobufFields.flag(out, CONNECT, target.connect());
    writeFailoverTargets(target.failover().targets(), out);
  }

  private static void writeFailoverTargets(
      @Nullable List<FailoverTarget> targets, CodedOutputStream out) throws IOException {
    if (targets == null) {
      return;
    }
    out.writeBool(HAS_FAILOVER_TARGETS, true);
    for (FailoverTarget target : targets) {
      byte[] message =
          ProtobufFields.message(
              64,
              inner -> {
                ProtobufFields.text(inner, 1, target.peer());
                ProtobufFields.text(inner, 2, target.datacenter());
              });
      out.writeByteArray(FAILOVER_TARGET, message);
    }
  }

  static ServiceQuery decode(byte[] encoded) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    String service = "";
    int nearestN = 0;
    @Nullable List<String> datacenters = null;
    boolean onlyPassing = false;
    @Nullable List<String> ignored = null;
    String near = "";
    @Nullable List<String> tags = null;
    @Nullable Map<String, String> nodeMeta = null;
    @Nullable Map<String, String> serviceMeta = null;
    boolean connect = false;
    @Nullable List<FailoverTarget> targets = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case SERVICE -> service = in.readString();
        case NEAREST_N -> nearestN = (int) in.readUInt64();
        case DATACENTER -> datacenters = ProtobufFields.readText(in, datacenters);
        case HAS_DATACENTERS -> datacenters = present(in, datacenters);
        case ONLY_PASSING -> onlyPassing = in.readBool();
        case IGNORED_CHECK -> ignored = ProtobufFields.readText(in, ignored);
        case HAS_IGNORED_CHECKS -> ignored = present(in, ignored);
        case NEAR -> near = in.readString();
        case TAG -> tags = ProtobufFields.readText(in, tags);
        case HAS_TAGS -> tags = present(in, tags);
        case NODE_META -> nodeMeta = ProtobufFields.readEntry(in, nodeMeta);
        case HAS_NODE_META -> nodeMeta = ProtobufFields.present(in, nodeMeta);
        case SERVICE_META -> serviceMeta = ProtobufFields.readEntry(in, serviceMeta);
        case HAS_SERVICE_META -> serviceMeta = ProtobufFields.present(in, serviceMeta);
        case CONNECT -> connect = in.readBool();
        case FAILOVER_TARGET -> targets = readFailoverTarget(in, targets);
        case HAS_FAILOVER_TARGETS -> targets = present(in, targets);
        default -> in.skipField(tag);
      }
    }
    return new ServiceQuery(
        service,
        new Failover(nearestN, datacenters, targets),
        onlyPassing,
        ignored,
        near,
        tags,
        nodeMeta,
        serviceMeta,
        connect);
  }

  private static List<FailoverTarget> readFailoverTarget(
      CodedInputStream outer, @Nullable List<FailoverTarget> before) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(outer.readByteArray());
    String peer = "";
    String datacenter = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case 1 -> peer = in.readString();
        case 2 -> datacenter = in.readString();
        default -> in.skipField(tag);
      }
    }
    List<FailoverTarget> targets = before == null ? new ArrayList<>() : before;
    targets.add(new FailoverTarget(peer, datacenter));
    return targets;
  }

  private static <T> @Nullable List<T> present(CodedInputStream in, @Nullable List<T> before)
      throws IOException {
    return in.readBool() && before == null ? new ArrayList<>() : before;
  }
}
