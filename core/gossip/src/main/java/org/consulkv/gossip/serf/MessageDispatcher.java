package org.consulkv.gossip.serf;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.serf.SerfMessage.JoinIntent;
import org.consulkv.gossip.serf.SerfMessage.LeaveIntent;
import org.consulkv.gossip.serf.SerfMessage.Query;
import org.consulkv.gossip.serf.SerfMessage.QueryResponse;
import org.consulkv.gossip.serf.SerfMessage.Relay;
import org.consulkv.gossip.serf.SerfMessage.State;
import org.consulkv.gossip.serf.SerfMessage.UserEvent;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;

/// Passes received messages of Serf to the part that they concern, and broadcasts those that are
/// new.
///
/// Threading: confined to the gossip loop.
final class MessageDispatcher {
  private final SerfContext context;
  private final LamportClock clock;
  private final Members members;
  private final UserEvents events;
  private final Queries queries;
  private final InternalQueries internal;
  private boolean leaving;

  MessageDispatcher(
      SerfContext context,
      LamportClock clock,
      Members members,
      UserEvents events,
      Queries queries,
      InternalQueries internal) {
    this.context = context;
    this.clock = clock;
    this.members = members;
    this.events = events;
    this.queries = queries;
    this.internal = internal;
  }

  /// Marks this member as leaving: a leave intent for it is genuine from now on.
  void setLeaving() {
    leaving = true;
  }

  /// Drops malformed messages, and those of an unknown type, which a newer version may send.
  void receive(Bytes payload) {
    receive(payload, false);
  }

  /// Drops messages that are too long to be broadcast, and a relay within a relay: a long chain of
  /// them would overflow the stack.
  private void receive(Bytes payload, boolean relayed) {
    context.metrics.size(SwimMetrics.GaugeName.RECEIVED, payload.length());
    if (payload.length() > context.config.swim().packetLimitBytes()) {
      return;
    }
    try {
      SerfMessage message = SerfCodec.decode(payload);
      if (!relayed || !(message instanceof Relay)) {
        receive(message, payload);
      }
    } catch (MalformedException _) {
      // Dropped.
    }
  }

  /// Processes a new message of this member as if it had been received, which broadcasts it.
  void originate(SerfMessage message) {
    receive(message, SerfCodec.encode(message));
  }

  private void receive(SerfMessage message, Bytes encoded) {
    switch (message) {
      case JoinIntent intent -> {
        if (members.receive(intent)) {
          SerfContext.broadcast(context.intents, encoded, null);
        }
      }
      case LeaveIntent intent -> {
        if (members.receive(intent, leaving)) {
          SerfContext.broadcast(context.intents, encoded, null);
        }
      }
      case UserEvent event -> {
        if (events.receive(event)) {
          SerfContext.broadcast(context.events, encoded, null);
        }
      }
      case Query query -> {
        if (queries.receive(query, internal::handle)) {
          SerfContext.broadcast(context.queries, encoded, null);
        }
      }
      case QueryResponse response -> queries.receive(response);
      case Relay(var to, _, var inner) -> {
        if (to.equals(context.address)) {
          receive(inner, true);
        } else {
          context.emit(new SerfEffect.SendPacket(to, false, List.of(new SwimMessage.User(inner))));
        }
      }
      case State _ -> {} // Only valid in a state exchange.
    }
  }

  /// Applies the state that another member sent in a state exchange. Nothing of it is broadcast:
  /// every member exchanges state itself.
  ///
  /// @param ignoreOld whether to ignore events and queries from before the exchange
  void merge(Bytes delegateState, boolean ignoreOld) {
    if (delegateState.isEmpty() || !(decoded(delegateState) instanceof State state)) {
      return;
    }
    clock.witness(state.time() - 1);
    events.witness(state.eventTime() - 1, ignoreOld);
    queries.witness(state.queryTime() - 1, ignoreOld);
    state
        .statusTimes()
        .forEach((name, time) -> {
          // An intent of this member that it does not know itself is from before a restart, so this
          // member probably left.
          boolean leftBefore = name.equals(context.self) && members.isLater(name, time);
          if (leftBefore || state.left().contains(name)) {
            members.receive(new LeaveIntent(time, name, false), leaving);
          } else {
            members.merge(new JoinIntent(time, name));
          }
        });
    state.events().forEach(events::receive);
  }

  private static SerfMessage decoded(Bytes bytes) {
    try {
      return SerfCodec.decode(bytes);
    } catch (MalformedException _) {
      return new JoinIntent(0, "");
    }
  }
}
