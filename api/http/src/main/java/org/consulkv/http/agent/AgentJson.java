package org.consulkv.http.agent;

import static org.consulkv.server.format.json.JsonTypes.ANY;
import static org.consulkv.server.format.json.JsonTypes.TEXT_MAP;

import java.util.List;
import org.consulkv.membership.Member;
import org.consulkv.membership.pool.MemberTags;
import org.consulkv.runtime.self.AgentSelf;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.telemetry.metrics.MetricsDump;

/// The JSON of `/v1/agent/self`, `/members` and `/metrics`.
public final class AgentJson {
  public static final JsonMapping<Member> MEMBER =
      JsonMapping.of(Member.class)
          .field("Name")
          .field("Addr", "address")
          .field("Port")
          .field("Tags", TEXT_MAP)
          .field("Status")
          .field("ProtocolMin")
          .field("ProtocolMax")
          .field("ProtocolCur", "protocolCurrent")
          .field("DelegateMin")
          .field("DelegateMax")
          .field("DelegateCur", "delegateCurrent");

  /// A member for the web interface.
  static final JsonMapping<Member> MEMBER_SUMMARY =
      JsonMapping.of(Member.class)
          .field("Name")
          .field("Address")
          .field("Status")
          .computed("Server", JsonTypes.FLAG, it -> MemberTags.isServer(it.tags()))
          .computed("Version", JsonTypes.TEXT, it -> it.tags().getOrDefault("build", ""))
          .computed("Release", JsonTypes.TEXT, it -> it.release().number())
          .computed("Commit", JsonTypes.TEXT, it -> it.release().commit())
          .field("OfConsul")
          .computed("Restarting", JsonTypes.FLAG, Member::isRestarting);

  public static final JsonMapping<AgentSelf> SELF =
      JsonMapping.of(AgentSelf.class)
          .field("Config", ANY)
          .field("DebugConfig", ANY)
          .field("Coord", "coordinate", ANY)
          .field("Member", MEMBER)
          .field("Stats", TEXT_MAP.map())
          .field("Meta");

  static final JsonMapping<MetricsDump.Gauge> GAUGE =
      JsonMapping.of(MetricsDump.Gauge.class).field("Name").field("Value").field("Labels");

  static final JsonMapping<MetricsDump.Summary> SUMMARY =
      JsonMapping.of(MetricsDump.Summary.class)
          .field("Name")
          .field("Count")
          .field("Rate")
          .field("Sum")
          .field("Min")
          .field("Max")
          .field("Mean")
          .field("Stddev")
          .field("Labels");

  public static final JsonMapping<MetricsDump> METRICS =
      JsonMapping.of(MetricsDump.class)
          .field("Timestamp")
          .field("Gauges", GAUGE.list())
          .computed("Points", ANY.list(), _ -> List.of())
          .field("Counters", SUMMARY.list())
          .field("Samples", SUMMARY.list());

  private AgentJson() {}
}
