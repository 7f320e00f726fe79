package org.consulkv.interop.rpc.subscribe;

import java.io.IOException;
import java.time.Duration;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.server.engine.view.Position;
import org.consulkv.state.codec.MessageReader;

/// The only message that a subscriber sends.
///
/// @param resumes whether the agent still has instances from an earlier subscription
/// @param unsupported the first thing that it asks for and this server does not have; empty if none
record SubscribeRequest(Query query, boolean resumes, String unsupported) {
  private static final long SERVICE_HEALTH = 1;
  private static final long CONNECT_HEALTH = 2;

  // Tags: the number of a field, and 0 for a number or 2 for a text or message.
  private static final int TOPIC = 1 << 3;
  private static final int KEY = 2 << 3 | 2;
  private static final int TOKEN = 3 << 3 | 2;
  private static final int INDEX = 4 << 3;
  private static final int DATACENTER = 5 << 3 | 2;
  private static final int NAMESPACE = 6 << 3 | 2;
  private static final int PARTITION = 7 << 3 | 2;
  private static final int PEER = 8 << 3 | 2;
  private static final int WILDCARD = 9 << 3;
  private static final int SUBJECT = 10 << 3 | 2;
  private static final int SUBJECT_KEY = 1 << 3 | 2;
  private static final int SUBJECT_NAMESPACE = 2 << 3 | 2;
  private static final int SUBJECT_PARTITION = 3 << 3 | 2;
  private static final int SUBJECT_PEER = 4 << 3 | 2;

  /// Everything that determines the events of a subscription.
  ///
  /// @param connect whether it is about the instances through which the mesh reaches the service
  record Query(String service, boolean connect, String datacenter, String token)
      implements Comparable<Query> {
    /// Encodes a read that any server may answer.
    ///
    /// @param known the position of the view that the reply refers to
    Bytes read(Position known, boolean blocks, Duration wait) {
      MsgWriter read = new MsgWriter().map(10);
      read.text("Timeline").integer(known.timeline()).text("Index").integer(known.index());
      read.text("Permissions").integer(known.permissions());
      read.text("ServiceName").text(service).text("Connect").bool(connect);
      read.text("Datacenter").text(datacenter).text("Token").text(token);
      read.text("AllowStale").bool(true).text("MinQueryIndex").unsigned(blocks ? known.index() : 0);
      return read.text("MaxQueryTime").integer(wait.toNanos()).toBytes();
    }

    /// The estimated memory of its names, of which a read keeps several forms.
    long memoryBytes() {
      return 4L * (service.length() + datacenter.length() + token.length());
    }

    @Override
    public String toString() {
      return "Query[" + service + "]"; // without the token
    }

    @Override
    public int compareTo(Query other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// @throws IOException if the message is malformed
  static SubscribeRequest decode(byte[] message) throws IOException {
    var in = new MessageReader(message);
    var subject = new Subject();
    long topic = 0;
    long index = 0;
    String token = "";
    String datacenter = "";
    for (int tag = in.tag(); tag != 0; tag = in.tag()) {
      switch (tag) {
        case TOPIC -> topic = in.number();
        case KEY -> subject.service = in.text();
        case TOKEN -> token = in.text();
        case INDEX -> index = in.number();
        case DATACENTER -> datacenter = in.text();
        case NAMESPACE -> subject.refuse("namespaces", !isDefault(in.text()));
        case PARTITION -> subject.refuse("partitions", !isDefault(in.text()));
        case PEER -> subject.refuse("peers", !in.text().isEmpty());
        case WILDCARD -> subject.refuse("wildcards", in.number() != 0);
        case SUBJECT -> subject.read(new MessageReader(in.bytes().shared()));
        default -> subject.unknown(in, tag);
      }
    }
    subject.refuse("topic " + topic, topic != SERVICE_HEALTH && topic != CONNECT_HEALTH);
    var query = new Query(subject.service, topic == CONNECT_HEALTH, datacenter, token);
    return new SubscribeRequest(query, index != 0, subject.unsupported);
  }

  static boolean isDefault(String name) {
    return name.isEmpty() || name.equals("default");
  }

  /// The service, which Consul 1.16 names in a message of its own.
  ///
  /// Threading: confined to the thread that decodes.
  private static final class Subject {
    String service = "";
    String unsupported = "";

    void read(MessageReader in) throws IOException {
      for (int tag = in.tag(); tag != 0; tag = in.tag()) {
        switch (tag) {
          case SUBJECT_KEY -> service = in.text();
          case SUBJECT_NAMESPACE -> refuse("namespaces", !isDefault(in.text()));
          case SUBJECT_PARTITION -> refuse("partitions", !isDefault(in.text()));
          case SUBJECT_PEER -> refuse("peers", !in.text().isEmpty());
          default -> unknown(in, tag);
        }
      }
    }

    /// Refuses a field unless it is empty, because it could restrict the instances.
    void unknown(MessageReader in, int tag) throws IOException {
      boolean isUsed = true;
      switch (tag & 7) {
        case 0 -> isUsed = in.number() != 0;
        case 2 -> isUsed = !in.bytes().isEmpty();
        default -> in.skip(tag);
      }
      refuse("field " + (tag >>> 3), isUsed);
    }

    void refuse(String feature, boolean isUsed) {
      if (isUsed && unsupported.isEmpty()) {
        unsupported = feature;
      }
    }
  }
}
