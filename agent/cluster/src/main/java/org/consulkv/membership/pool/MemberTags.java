package org.consulkv.membership.pool;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.consulkv.base.release.Release;
import org.consulkv.base.text.GoDuration;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.AgentConfig.QueryConfig;
import org.consulkv.environment.Version;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.membership.ServerInfo;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// The tags of members in a gossip pool, under Consul's names.
public final class MemberTags {

  private static final String SERVER = "consul";
  private static final String CLIENT = "node";

  /// Consul's tag for the time after which other members remove this agent if it has failed.
  private static final String RECONNECT_TIMEOUT = "rc_tm";

  /// Marks the servers of this program, whose server port speaks another protocol than Consul's.
  /// Consul's agents do not treat a member as a server if one of its tags `ft_…` is not a number.
  private static final String OWN_PROTOCOL = "ft_consul_kv";

  private static final String HIDDEN = "yes";

  /// The mode of a server with `consul_clients.enabled`.
  private static final String TAKEOVER = "ckv_clients";

  /// The release and the commit of this program. The tag `build` has the version for clients.
  private static final String RELEASE = "ckv";

  /// Only agents of release 2.3 set it, and nothing reads it.
  private static final String PROTOCOL = "ckv_vsn";

  /// The latest state version that a server supports.
  private static final String STATE_VERSION = "ckv_state";

  /// The id of the cluster that the member belongs to; see [ClusterBinding].
  private static final String CLUSTER = "ckv_id";

  /// Marks an agent with failures that it cannot write; see [FailureChannel].
  private static final String FAILURES = "ckv_fail";

  private static final Pattern CLUSTER_ID = Pattern.compile("[\\w-]{1,64}");

  private MemberTags() {}

  /// The tags of this agent.
  static SortedMap<String, String> of(AgentConfig config, String nodeId, boolean wan) {
    SortedMap<String, String> tags = new TreeMap<>();
    tags.put("acls", config.acl().enabled() ? "1" : "0");
    tags.put("build", Version.NUMBER + ":");
    tags.put(RELEASE, Release.current().number() + " " + Release.current().commit());

    tags.put("dc", config.node().datacenter());
    tags.put("id", nodeId);
    tags.put("role", config.role().server() ? SERVER : CLIENT);
    tags.put("segment", "");
    tags.put("vsn", Integer.toString(Version.PROTOCOL));
    tags.put("vsn_max", Integer.toString(Version.PROTOCOL_MAX));
    tags.put("vsn_min", Integer.toString(Version.PROTOCOL_MIN));
    config
        .gossip()
        .advertisedReconnectTimeout()
        .ifPresent(time -> tags.put(RECONNECT_TIMEOUT, GoDuration.format(time)));
    if (config.role().server()) {
      addServer(tags, config, wan);
    }
    return tags;
  }

  private static void addServer(Map<String, String> tags, AgentConfig config, boolean wan) {
    tags.put(OWN_PROTOCOL, HIDDEN);
    tags.put("ft_fs", "1");
    tags.put("ft_si", "1");
    tags.put("port", Integer.toString(config.ports().server()));
    tags.put("raft_vsn", Integer.toString(config.raft().protocol()));
    if (!wan && config.ports().serfWan() > 0) {
      tags.put("wan_join_port", Integer.toString(config.ports().serfWan()));
    }
    if (config.rpcTls().certificates().hasCertificate()) {
      tags.put("use_tls", "1");
    }
    if (config.role().bootstrap()) {
      tags.put("bootstrap", "1");
    }
    if (config.role().bootstrapExpect() > 0) {
      tags.put("expect", Integer.toString(config.role().bootstrapExpect()));
    }
    if (config.role().readReplica()) {
      tags.put("read_replica", "1");
      tags.put("nonvoter", "1");
    }
    if (!wan) {
      tags.put(STATE_VERSION, Integer.toString(StateVersion.latest()));
      addWait(
          tags, ServerInfo.MAX_WAIT_TAG, config.queries().maxTime(), QueryConfig.STANDARD_MAX_TIME);
      addWait(
          tags,
          ServerInfo.DEFAULT_WAIT_TAG,
          config.queries().defaultTime(),
          QueryConfig.STANDARD_TIME);
    }
  }

  /// Client agents apply these limits to the blocking queries that they answer from their cache.
  private static void addWait(
      Map<String, String> tags, String tag, Duration wait, Duration standard) {
    if (wait.compareTo(standard) < 0) {
      tags.put(tag, Long.toString(wait.toMillis()));
    }
  }

  /// Adds a server's mode for the agents of Consul to its tags.
  ///
  /// @param visible whether these agents take it for a server
  static SortedMap<String, String> withTakeover(
      Map<String, String> tags, String mode, boolean visible) {
    SortedMap<String, String> changed = new TreeMap<>(tags);
    changed.put(TAKEOVER, mode);
    changed.put(OWN_PROTOCOL, visible ? "1" : HIDDEN);
    return changed;
  }

  /// Sets the id of a member's cluster; an empty one removes it.
  static SortedMap<String, String> withCluster(Map<String, String> tags, String cluster) {
    SortedMap<String, String> changed = new TreeMap<>(tags);
    changed.compute(CLUSTER, (_, _) -> cluster.isEmpty() ? null : cluster);
    return changed;
  }

  /// Sets the tag for unwritten failures; an empty one removes it.
  static SortedMap<String, String> withFailures(Map<String, String> tags, String tag) {
    SortedMap<String, String> changed = new TreeMap<>(tags);
    changed.compute(FAILURES, (_, _) -> tag.isEmpty() ? null : tag);
    return changed;
  }

  /// The tag for unwritten failures; empty if the member has none.
  static String failures(Map<String, String> tags) {
    return tags.getOrDefault(FAILURES, "");
  }

  /// The id of a member's cluster; empty if it has none yet, or runs Consul.
  static String cluster(Map<String, String> tags) {
    String id = tags.getOrDefault(CLUSTER, "");
    return CLUSTER_ID.matcher(id).matches() ? id : "";
  }

  /// A server's mode for the agents of Consul; empty if it does not speak their protocol.
  public static String takeover(Map<String, String> tags) {
    return tags.getOrDefault(TAKEOVER, "");
  }

  /// How long to wait before removing the member if it has failed; empty if the tag is missing or
  /// invalid.
  public static Optional<Duration> reconnectTimeout(Map<String, String> tags) {
    String text = tags.getOrDefault(RECONNECT_TIMEOUT, "");
    try {
      return Optional.of(text)
          .filter(value -> !value.isEmpty())
          .map(GoDuration::parse)
          .filter(Duration::isPositive);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// The tags as the API shows them, which are the same as Consul's.
  static SortedMap<String, String> shown(Map<String, String> tags) {
    SortedMap<String, String> shown = new TreeMap<>(tags);
    shown.remove(OWN_PROTOCOL);
    shown.remove(RELEASE);
    shown.remove(PROTOCOL);
    shown.remove(STATE_VERSION);
    shown.remove(TAKEOVER);
    shown.remove(ServerInfo.MAX_WAIT_TAG);
    shown.remove(ServerInfo.DEFAULT_WAIT_TAG);
    shown.remove(CLUSTER);
    shown.remove(FAILURES);
    return shown;
  }

  /// The build that a member runs; unknown for an agent of HashiCorp Consul.
  static Release release(Map<String, String> tags) {
    return Release.parse(tags.getOrDefault(RELEASE, ""));
  }

  /// The latest [StateVersion] that a server supports.
  public static int stateVersion(Map<String, String> tags) {
    int announced = number(tags.get(STATE_VERSION));
    return announced < StateVersion.FIRST ? StateVersion.OF_PREVIOUS_RELEASE : announced;
  }

  /// Whether the member runs a release of this program that this one refuses.
  static boolean runsOldRelease(Map<String, String> tags) {
    return release(tags).isTooOld();
  }

  /// Whether the member is a server of HashiCorp Consul.
  static boolean isForeignServer(Map<String, String> tags) {
    return isServer(tags) && !tags.containsKey(OWN_PROTOCOL);
  }

  /// Whether the member is an agent of HashiCorp Consul.
  static boolean isForeign(Map<String, String> tags) {
    return isForeignServer(tags) || (isClient(tags) && !tags.containsKey(RELEASE));
  }

  /// The server port of a server of HashiCorp Consul that is alive; empty for other members.
  static Optional<InetSocketAddress> foreignServer(Member member) {
    int port = number(member.tags().get("port"));
    boolean alive =
        member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.LEAVING;
    return alive && isForeignServer(member.tags()) && port > 0 && port <= 65535
        ? Optional.of(new InetSocketAddress(member.address().toSocketAddress().getAddress(), port))
        : Optional.empty();
  }

  /// Whether the member claims to be a client agent, of this program or of Consul.
  public static boolean isClient(Map<String, String> tags) {
    return CLIENT.equals(tags.get("role"));
  }

  /// Whether the member claims to be a server, of this program or of Consul.
  public static boolean isServer(Map<String, String> tags) {
    return SERVER.equals(tags.get("role"));
  }

  /// The server that a member describes; empty if it is not a server of this program, or its tags
  /// are incomplete.
  static Optional<ServerInfo> server(Member member, boolean inWan) {
    String suffix = "." + member.tags().get("dc");
    String name = member.name();
    return server(
        inWan && name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name,
        member.address().toSocketAddress().getAddress(),
        member.status() == MemberStatus.ALIVE,
        member.tags());
  }

  static Optional<ServerInfo> server(
      String name, InetAddress ip, boolean alive, Map<String, String> tags) {
    String datacenter = tags.getOrDefault("dc", "");
    int port = number(tags.get("port"));
    if (!isServer(tags)
        || isForeignServer(tags)
        || datacenter.isEmpty()
        || port <= 0
        || port > 65535) {
      return Optional.empty();
    }
    return Optional.of(
        new ServerInfo(
            tags.getOrDefault("id", ""),
            name,
            datacenter,
            new InetSocketAddress(ip, port),
            alive,
            !tags.containsKey("read_replica") && !tags.containsKey("nonvoter"),
            Math.max(0, number(tags.get("expect"))),
            tags.containsKey("bootstrap"),
            tags.getOrDefault("build", ""),
            new TreeMap<>(tags)));
  }

  /// The number in a tag; -1 if the tag is missing or malformed.
  public static int number(@Nullable String text) {
    try {
      return text == null ? -1 : Integer.parseInt(text);
    } catch (NumberFormatException _) {
      return -1;
    }
  }
}
