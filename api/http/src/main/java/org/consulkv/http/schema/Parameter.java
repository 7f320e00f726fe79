package org.consulkv.http.schema;

import static org.consulkv.http.schema.ApiType.BOOL;
import static org.consulkv.http.schema.ApiType.FLAG;
import static org.consulkv.http.schema.ApiType.INT;
import static org.consulkv.http.schema.ApiType.STRING;
import static org.consulkv.http.schema.ApiType.UINT64;

/// The query parameters of the API. A route declares those that it takes, and its endpoint reads
/// them by the same constants. A name with several meanings has one constant for each.
public enum Parameter {
  AGENTLESS(
      "agentless",
      BOOL,
      "Uses the instances that are registered with the cluster, or with false those of this agent."
          + " The default is the agent's setting agentless.enabled."),
  ACQUIRE("acquire", STRING, "Acquires the lock for this session."),
  ADDRESS("address", STRING, "The server's address with its port."),
  AFTER("after", STRING, "Continues after this key."),
  AFTER_ACTIVITY(
      "after", UINT64, "Only rows after this ID, usually the Next of the last response."),
  ALL("all", FLAG, "Also names the keys that are passing."),
  AT(
      "at",
      STRING,
      "A point in the history: an index, a time in RFC 3339 format, an age such as \"5m\", or"
          + " \"now\"."),
  AT_ROLLBACK("at", STRING, AT.description),
  AUTHMETHOD("authmethod", STRING, "Only those of this auth method."),
  BEFORE("before", UINT64, "Only rows before this ID."),
  BY("by", STRING, "Whether the names are those of the \"source\" or the \"destination\"."),
  CACHED("cached", FLAG, "Accepts a response from the agent's cache."),
  CAS("cas", INT, "Writes only if this is the current ModifyIndex; 0 if the entry must not exist."),
  ALL_KEYS("all", BOOL, "Confirms that the empty prefix stands for all keys."),
  BREAK_LOCKS(
      "break-locks", BOOL, "Takes locks from their holders, instead of failing with status 409."),
  REQUIRE_UNDO(
      "require-undo",
      BOOL,
      "Changes nothing, with status 409, if the request needs a safety snapshot and the leader"
          + " cannot save one."),
  CAS_ROLLBACK(
      "cas",
      INT,
      "Changes nothing, with status 409, if a key has changed since the preview with this Index."),
  CAS_SYNC(
      "cas",
      INT,
      "Changes nothing, with status 409, if a key has changed since the list of the prefix had this"
          + " index."),
  CHANGES(
      "changes",
      FLAG,
      "In a stream, sends each added, changed or removed instance instead of full results."),
  CHECK(
      "check",
      STRING,
      "Binds the key to a check: ID on the agent's node, or NODE/ID. May be repeated."),
  CHECK_TTL(
      "check-ttl",
      STRING,
      "Gives the key its own check, which is critical after this time without a heartbeat."),
  COMPILE_DC(
      "compile-dc", STRING, "The datacenter from whose point of view the chain is compiled."),
  CONNECT("connect", BOOL, "Returns proxies and native instances of the service mesh."),
  CONSISTENT("consistent", FLAG, "Confirms the leader before reading, as the default does."),
  COUNT("count", FLAG, "Returns the number of results."),
  CURSOR("cursor", STRING, "Continues after the page that returned this X-Consul-Next-Cursor."),
  DC("dc", STRING, "The datacenter; by default the agent's."),
  DELETE_AFTER(
      "delete-after",
      STRING,
      "Deletes the key after it was critical for this time, such as \"10m\"."),
  DEPTH("depth", INT, "Only this many levels below the prefix."),
  DESTINATION("destination", STRING, "The name of the destination service."),
  DETAILS(
      "details",
      FLAG,
      "Adds the TTL and the fencing number; reads also add the status of health-checked keys."),
  DETAILS_HEALTH("details", FLAG, "Adds Since, ChangeCount, Flapping and Changes to each check."),
  DETAILS_PURGE("details", FLAG, "Returns the backups of each server, which keep the values."),
  ENABLE("enable", BOOL, "Whether to enable or disable maintenance mode."),
  EXPANDED("expanded", BOOL, "Adds the policies and roles of the token."),
  EXPECT_BODY(
      "expect-body",
      STRING,
      "A regular expression that the response body of the HTTP check must match."),
  EXPECT_STATUS(
      "expect-status",
      STRING,
      "The status codes with which the HTTP check passes, separated by commas."),
  FAILING("failing", FLAG, "Only keys that are not passing, also in subfolders."),
  FAILING_NODES("failing", FLAG, "Lists only the nodes with checks that are not passing."),
  FILTER("filter", STRING, "Only results that match this expression."),
  FILTER_KEYS("filter", STRING, "Only keys that match this expression."),
  FLAGS("flags", UINT64, "A number that is stored with the value."),
  FORCE("force", BOOL, "Proceeds even if access control, TTLs or checks of keys would be lost."),
  FORMAT_HEALTH("format", STRING, "\"text\" for only the status."),
  FORMAT_METRICS("format", STRING, "\"prometheus\" for that text format."),
  FORMAT_SNAPSHOT(
      "format",
      STRING,
      "\"consul\" for a file that HashiCorp Consul can restore, or as in \"consul-1.7\" for a"
          + " release before 1.10; with the suffix \"-detached\" if it is not in the pool yet."),
  GLOBAL("global", BOOL, "Adds all other datacenters."),
  GRACE("grace", STRING, "The grace period in which failures of the key's own check are ignored."),
  GRPC(
      "grpc",
      STRING,
      "Gives the key its own gRPC check of this address. {value} in place of HOST:PORT stands for"
          + " the key's value."),
  GRPC_USE_TLS("grpc-use-tls", BOOL, "Connects the gRPC check with TLS."),
  HASH("hash", STRING, "Waits until X-Consul-ContentHash differs from this."),
  HTTP(
      "http",
      STRING,
      "Gives the key its own HTTP check of this URL. {value} in place of HOST:PORT stands for the"
          + " key's value."),
  ID("id", STRING, "The server's id."),
  IGNORE("ignore", STRING.list(), "Leaves out the findings with this ID."),
  INDEX("index", UINT64, "Waits for a result that is newer than this X-Consul-Index."),
  INTERVAL("interval", STRING, "The interval of the key's own check; \"10s\" by default."),
  KEYS("keys", FLAG, "Returns only the names of the keys below the prefix."),
  KEY_ACTIVITY(
      "key",
      STRING,
      "Only rows about the keys with this prefix, and the checks that they depend on."),
  KEY_OUTAGE("key", STRING, "The name of the removed key."),
  KIND("kind", STRING, "The kind of the service; empty for an ordinary one."),
  LATEST("latest", FLAG, "Applies the limit to the latest rows instead of the earliest."),
  LEADER("leader", FLAG, "Ignores discovery_max_stale."),
  LIMIT("limit", INT, "Returns at most this many results."),
  LIMIT_ACTIVITY("limit", INT, "Returns at most this many rows: 1000 by default, and up to 10000."),
  LIMIT_KEYS("limit", INT, "Returns at most this many keys."),
  LOCAL_ONLY("local-only", BOOL, "Asks only the local pool."),
  LOGJSON("logjson", FLAG, "Formats lines as JSON."),
  LOGLEVEL("loglevel", STRING, "The lowest level: trace, debug, info, warn or error."),
  MAX_STALE("max_stale", STRING, "Accepts a stale result up to this age, such as \"5s\"."),
  MESSAGE(
      "message", STRING, "The reason for the change, which the history keeps; at most 1024 bytes."),
  MODE("mode", STRING, "\"standby\", \"serving\" or \"paused\"."),
  NAME("name", STRING, "Only for this name."),
  NAME_SERVICES("name", STRING.list(), "The names of services."),
  NEAR("near", STRING, "Sorts by the round-trip time from this node; \"_agent\" for the agent's."),
  NODE("node", STRING, "Only to nodes that match this regular expression."),
  NODE_ACTIVITY("node", STRING, "Only rows about this node, and what runs on it."),
  NODE_META("node-meta", STRING.list(), "Only nodes with this metadata, as \"key:value\"."),
  NOTE("note", STRING, "The output of the check."),
  NO_CHECKS(
      "no-checks",
      BOOL,
      "Removes the checks of the key. Without any parameter for checks, the key keeps them."),
  OFFSET("offset", INT, "Skips this many results."),
  OVERWRITE(
      "overwrite",
      BOOL,
      "Discards the changes since the previous copy, which otherwise result in status 409."),
  PASSING("passing", BOOL, "Only instances whose checks all pass."),
  PASSING_KEY("passing", BOOL, "Only keys whose checks all pass, and keys without checks."),
  PEM("pem", BOOL, "Returns the certificates as PEM text."),
  POLICY("policy", STRING, "Only those with the policy of this id."),
  PREFIX("prefix", STRING, "The prefix of the keys."),
  PRESENCE(
      "presence",
      BOOL,
      "Keeps the request open, as a stream of heartbeat events. The check becomes critical as soon"
          + " as the client closes it."),
  PRETTY("pretty", FLAG, "Indents JSON."),
  PROBE_FROM(
      "probe-from",
      STRING,
      "Who runs the key's own check: \"agent\", which receives this request, or \"servers\"."
          + " The default is \"servers\" if the agent has agentless.enabled."),
  PRUNE("prune", FLAG, "Also removes the member from the list."),
  RAW("raw", FLAG, "Returns only the value, not encoded."),
  REASON("reason", STRING, "The reason for the maintenance."),
  RECOVERIES("recoveries", FLAG, "Only failures, and the rows in which those checks pass again."),
  RECURSE("recurse", FLAG, "Treats the key as a prefix."),
  REJECT_BODY(
      "reject-body",
      STRING,
      "A regular expression that the response body of the HTTP check must not match."),
  RELAY_FACTOR(
      "relay-factor", INT, "The number of other members, from 0 to 5, that relay each response."),
  RELEASE("release", STRING, "Releases the lock of this session."),
  REPLACE_EXISTING_CHECKS(
      "replace-existing-checks",
      BOOL,
      "Removes the checks of the service that the request does not contain."),
  ROLE("role", STRING, "Only those with the role of this id."),
  SEARCH("search", STRING, "Only keys that contain this text."),
  SEARCH_INSTANCES(
      "search", STRING, "Only instances whose ID, name, address or tags contain this text."),
  SECONDS("seconds", INT, "The length of the recording, from 1 to 300."),
  SEGMENT("segment", STRING, "The network segment. Only the default one exists."),
  SEPARATOR(
      "separator",
      STRING,
      "With keys: cuts each key after the first occurrence of this text below the prefix."),
  SEPARATOR_HEALTH(
      "separator",
      STRING,
      "Cuts each key after the first occurrence of this text below the prefix."),
  SEPERATOR("seperator", STRING, "The deprecated spelling of separator."),
  SEPERATOR_HEALTH("seperator", STRING, "The deprecated spelling of separator."),
  SERVICE("service", STRING, "Only to nodes with a service that matches this regular expression."),
  SERVICENAME("servicename", STRING, "Only those with the identity of this service."),
  SERVICE_ACTIVITY(
      "service", STRING, "Only rows about this service, and the nodes of its instances."),
  SERVICE_MAINTENANCE(
      "service", STRING, "The ID of an instance on the node; without it, the whole node."),
  SERVICE_OUTAGE("service", STRING, "The name of the removed service."),
  SINCE(
      "since",
      STRING,
      "Only rows from this time on: an age such as \"1h\", or a time in RFC 3339 format."),
  SOURCE("source", STRING, "The name of the source service."),
  SOURCE_TYPE("source-type", STRING, "The type of the source: \"consul\"."),
  STALE("stale", FLAG, "Allows a stale read from any server, even without a leader."),
  STATUS("status", STRING, "\"passing\" (the default), \"warning\" or \"critical\"."),
  TAG("tag", STRING.list(), "Only instances with all of these tags."),
  TAG_EVENT("tag", STRING, "With service: only where a tag matches this regular expression."),
  TCP(
      "tcp",
      STRING,
      "Gives the key its own TCP check of this address. {value} in place of HOST:PORT stands for"
          + " the key's value."),
  TIMEOUT("timeout", STRING, "The timeout of the key's own check."),
  TLS_SKIP_VERIFY("tls-skip-verify", BOOL, "Accepts any certificate in the key's own check."),
  TRY_TLS("try-tls", FLAG, "Also calls the Consul servers with this server's TLS settings."),
  TTL("ttl", STRING, "The time to live, such as \"30s\"."),
  UNCHECKED("unchecked", FLAG, "Only instances without a health check."),
  UNTIL("until", STRING, "Only rows up to this time, in the same forms as since."),
  VALUES("values", FLAG, "Also searches the values."),
  QUEUE(
      "queue",
      FLAG,
      "With acquire: takes the lock in the order of the requests, and keeps the value if the body"
          + " is empty."),
  SOURCE_SYNC("source", STRING, "The prefix of the keys that are copied. The body may name them."),
  SOURCE_CAS(
      "source-cas",
      UINT64,
      "Writes only if the source is unchanged since a list has reported this index."),
  STOPPED(
      "stopped",
      FLAG,
      "States that the session's holder has stopped working, so that its locks are free at once."),
  REPLACE_SESSION("replace", FLAG, "With stopped: also creates a session with the same settings."),
  WAIT_QUEUE(
      "wait",
      STRING,
      "With queue: the longest wait for the lock, such as \"30s\". By default it does not wait."),
  WAIT(
      "wait",
      STRING,
      "The longest wait of a blocking query, or the time between the heartbeats of a stream, such"
          + " as \"30s\"."),
  WAN("wan", FLAG, "Uses the WAN pool.");

  private final String key;

  @SuppressWarnings("ImmutableEnumChecker") // Schemas are immutable.
  private final Schema type;

  private final String description;

  Parameter(String key, Schema type, String description) {
    this.key = key;
    this.type = type;
    this.description = description;
  }

  /// The name in the query.
  public String key() {
    return key;
  }

  @Override
  public String toString() {
    return key;
  }

  public Schema type() {
    return type;
  }

  public String description() {
    return description;
  }

  /// Whether the endpoints that take this parameter refuse a request without it.
  public boolean isRequired() {
    return switch (this) {
      case AT_ROLLBACK, BY, DESTINATION, ENABLE, MODE, NAME_SERVICES, SECONDS, SOURCE -> true;
      default -> false;
    };
  }
}
