package org.consulkv.http.cluster.doctor;

import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.net.Ascii;

/// The kinds of findings, in the order of the report among those of equal rank. The guide has a row
/// for each.
enum Problem {
  GOSSIP_KEY(
      "The agent's gossip encryption key seems to differ from the cluster's",
      ClusterMembership.GOSSIP_KEY_ADVICE),
  NO_SERVERS(
      "The agent knows no server",
      """
      Check that the servers run, and that retry_join names them. Port 8301 must be open for TCP \
      and UDP, and encrypt and datacenter must be those of the servers. The agent's log says why \
      a join failed.\
      """),
  AWAITS_VOTERS(
      "A server has corrupt data, and waits for servers that may have the only intact copy",
      """
      Start the servers that it waits for, or repair the network to them. "consul operator raft \
      recover" would lose the acknowledged writes that are intact only there: use it only if their \
      disks are permanently lost.\
      """),
  FILES_DAMAGED(
      "A server has corrupt files",
      """
      Keep its files, and check its disk. It repairs itself while the other servers have a \
      leader. If this lasts, follow "The repair does not start" in the failover guide.\
      """),
  NO_LEADER(
      "The cluster has no leader, so it accepts no writes",
      """
      If another finding names a cause, remove that first: a server with corrupt data may be \
      unable to vote. Start the missing servers, and open the server port (8300 by default) \
      between them. A new cluster waits for bootstrap_expect servers. If a majority is permanently \
      lost, follow "Recover from a lost majority" in the operations guide.\
      """),
  DATA_DIFFERS(
      "A server's data has diverged from the other servers",
      """
      This is a bug, or a hardware fault. Follow "The data of a server differs" in the operations \
      guide.\
      """),
  CONSUL_SERVER(
      "A Consul server runs in the gossip pool, so its agents may read stale data",
      """
      Stop it, and disable its service. Then run "consul migrate switch" again, which removes it \
      from the pool and changes the gossip key.\
      """),
  CONSUL_STANDBY(
      "The servers are in standby, so Consul's client agents have no server",
      """
      In a new datacenter, send PUT /v1/operator/consul-clients?mode=serving. If Consul servers \
      have the data, start them instead, and run "consul migrate switch".\
      """),
  CONSUL_AGENT(
      "A Consul agent has an unsupported release or proxy",
      """
      Install the community edition of Consul 1.7 to 1.21 there, or consul-kv. Deregister mesh and \
      API gateways, and give transparent proxies explicit upstreams.\
      """),
  NETWORK_LOSSY(
      "The network between agents loses packets",
      """
      Check the links, their load and the counters of "ip -s link" on both machines. Requests \
      are slow meanwhile, and the leader may change.\
      """),
  NETWORK_PARTITIONED(
      "The network is partitioned: some agents cannot reach a running server",
      """
      Check routes and firewalls between these machines, in both directions. A restart of the \
      server does not help.\
      """),
  SERVER_DOWN(
      "A server has failed, or is cut off from the network",
      """
      Start it, or repair the network to it. If it will not return, start a new server and run \
      "consul force-leave NAME".\
      """),
  PORT_UNREACHABLE(
      "A server port is unreachable or unusable",
      """
      Check that the server runs, and that firewalls and its advertise_addr let all agents reach \
      the port. If the error concerns TLS, compare the certificates and CAs of both agents.\
      """),
  NO_SERVER_ANSWERS(
      "The agent cannot reach any server",
      """
      Start the servers, or repair the network to their port 8300. If the error concerns TLS, \
      compare the certificates and CAs of both agents.\
      """),
  NETWORK_SLOW(
      "The network between agents is slow",
      """
      Every write waits for a round trip between servers. Check the load of the links, and keep \
      a datacenter in one region.\
      """),
  APPLY_STUCK(
      "A server is stuck, and does not apply committed writes",
      """
      If this lasts, save the output of "consul debug" on that server for a bug report, and \
      restart it.\
      """),
  OVERLOADED(
      "An agent refuses requests because of an overload, or did so recently",
      """
      Run "consul operator top" to find the heaviest callers; after the overload, "consul \
      activity" names them. Then follow "Rate limits and overload" in the guides. A restart does \
      not help.\
      """),
  SERVER_UNHEALTHY(
      "A server does not keep up with the leader",
      """
      Wait if it has just started. Otherwise read its log, and check its disk, its processors and \
      the network to the leader.\
      """),
  NO_FAILURE_TOLERANCE(
      "The loss of one server would stop all writes",
      "Run three or five healthy voters. Do not restart a healthy server until then."),
  EVEN_VOTERS(
      "The number of voters is even",
      """
      One voter fewer survives as many failures. Add a server, remove one with "consul leave", or \
      restart one with read_replica = true.\
      """),
  MEMORY_FULL(
      "A server's memory is nearly full",
      """
      At 100 % the cluster refuses writes. Delete data, or do a rolling restart with a larger \
      heap, such as CONSUL_JAVA_OPTS=-Xmx8g.\
      """),
  DISK_HUNG(
      "A disk hangs",
      """
      Check the volume and the kernel's log on that machine. A stalled server recovers \
      automatically when its disk works.\
      """),
  DISK_FAILING(
      "A disk fails, or a data directory cannot be used",
      "Check its permissions, its free space and the kernel's log on that machine."),
  DISK_FULL(
      "A disk is full or nearly full",
      "Free some space or enlarge the volume. A server with a full disk cannot store writes."),
  DISK_SLOW(
      "A server's disk is slow",
      """
      Every write waits for the disks of a majority. Move the data directory to an SSD, or move \
      other programs off that disk.\
      """),
  SERVER_REPAIRING(
      "A server is repairing corrupt data",
      """
      Keep the other servers running until it has finished, and check its disk.\
      """),
  SERVER_LOADING(
      "A server is still loading its data",
      """
      Wait until /v1/agent/ready returns 200, and keep the other servers running. Another \
      restart would begin again.\
      """),
  DAMAGE_REPAIRED(
      "A server has recently repaired corrupt data",
      """
      Check its disk and its memory. Then move raft/damaged out of its data directory.\
      """),
  CERTIFICATE_EXPIRES(
      "A certificate expires soon, has expired or cannot be read",
      """
      Replace its file and run "consul reload". For a certificate that the agent renews itself, \
      its log says why that fails. See "Rotate secrets" in the security reference.\
      """),
  CLOCK_SKEW(
      "Agent clocks are out of sync",
      """
      Synchronize them with NTP. Each agent uses its own clock to decide whether tokens and \
      certificates have expired.\
      """),
  AGENT_TOKEN(
      "An agent cannot update its node in the catalog",
      """
      Run "consul acl token create -node-identity=NODE:DATACENTER", and put the secret into \
      acl.tokens.agent of that agent.\
      """),
  REGISTRATION_REFUSED(
      "The servers refuse services or checks of an agent, so the catalog is out of date",
      """
      The agent's log names them and the reason, with "sync blocked by ACLs" or "sync failed". If \
      their token was deleted, register them again with one that has service:write.\
      """),
  SERVICE_ID_CONTESTED(
      "Several programs register with one service ID, so only the last of them is listed",
      """
      Give each instance its own ID, for example with its host name or address in it. The IDs of \
      agentless instances must be unique in the datacenter. With Spring Cloud Consul, set \
      spring.cloud.consul.discovery.instance-id.\
      """),
  AGENTLESS_DIFFERS(
      "Only some servers register services without an agent",
      """
      Behind a load balancer, heartbeats then fail on the others. Give agentless.enabled the same \
      value on all servers, and do a rolling restart.\
      """),
  CONFIG_REFUSED(
      "An instance has refused a change of its configuration",
      """
      "consul catalog service NAME" shows why, and the instance's log has the details. Correct \
      the keys: the finding ends when the instance loads another version.\
      """),
  INSTANCE_DUPLICATED(
      "An instance is registered on several servers, probably through a load balancer",
      """
      Each server keeps its own copy, and misses the heartbeats and the deregistration that go to \
      another. Set agentless { enabled = true } on all servers, and let the programs register \
      again; or give each program one agent. Remove a copy that remains on its server, with PUT \
      /v1/agent/service/deregister/ID?agentless=false.\
      """),
  DNS_TOKEN(
      "DNS finds no services, because its token may not read them",
      """
      Run "consul acl token create -templated-policy=builtin/dns", put the secret into \
      acl.tokens.dns, and reload the agent. If you do not use DNS, set ports.dns = -1.\
      """),
  MEMBERS_FAILED(
      "Client agents have failed",
      """
      Start them, or open port 8301 for TCP and UDP between all agents. Remove those that will \
      not return with "consul force-leave NAME".\
      """),
  MIXED_RELEASES(
      "The agents run different releases",
      """
      Complete the upgrade. Data that only the new release can store is refused until the upgrade \
      is finalized. After that, a server of the older release cannot take part.\
      """),
  UPGRADE_NOT_FINALIZED(
      "The upgrade is not finalized, so features of the new release are off",
      """
      When you are sure that you will keep this release, run "consul operator upgrade finalize". \
      That prevents a downgrade.\
      """),
  ALERTS_NOT_DELIVERED(
      "A shared watch does not deliver its alerts",
      """
      Check that the agents reach the receiver and a leader, and that the watch's token may write \
      _watches/NAME/. The alerts wait in the activity log. Then run "consul alert test".\
      """),
  HEARTBEAT_FAILS(
      "The dead man's switch of a shared watch does not get its heartbeats",
      """
      Compare heartbeat_url with the address that the service shows, and check that the agents \
      reach it. If it limits the rate, raise heartbeat_interval. Then run "consul reload".\
      """),
  WATCH_TOKEN(
      "A watch of the activity log gets no rows, so it sends no alerts",
      """
      Give the watch a token that may read nodes and services, and run "consul reload". "consul \
      alert setup" creates one.\
      """),
  WATCH_KEY_STATUS(
      "A shared watch sends no alerts for keys that its token may not read",
      """
      Repeat "consul alert setup" with your options and -replace, install its file, and run \
      "consul reload". Or add key_status = "read" to the policy of the token.\
      """),
  WATCH_HANDLER(
      "A watch of the activity log cannot start its handler, so it sends no alerts",
      "Install the program, make it executable for the agent's user, or correct the watch."),
  WATCH_NOT_RUNNING(
      "No agent runs a shared watch that ran before, so it sends no alerts",
      """
      A snapshot does not contain its configuration file, such as alerts.hcl. Install that on each \
      server, or write a new one with "consul alert setup". Then run "consul reload" there. If \
      you have retired the watch, run "consul kv delete -recurse _watches/NAME/".\
      """),
  WATCH_SINGLE_SENDER(
      "Only one server has a shared watch, so its alerts stop if that server fails",
      "Copy the watch's configuration file to the other servers, and run \"consul reload\" there."),
  ACTIVITY_LOG_OFF(
      "The activity log is off, so a service that is removed while failing is not reported as down",
      """
      Its alerts end when its last instance is removed. Remove activity.enabled = false from all \
      servers and do a rolling restart.\
      """),
  NOT_PERSISTENT(
      "A server keeps its data only in memory",
      "Do not use -dev for data that you need. Start a server with a data_dir."),
  NO_RECENT_SNAPSHOT(
      "There is no recent snapshot",
      """
      Configure snapshot_agent on all servers and do a rolling restart, or run "consul snapshot \
      save" daily. Copy the files to another machine.\
      """),
  SNAPSHOT_FAILED(
      "The last scheduled snapshot failed",
      """
      Give the agent's user a writable directory with enough space in snapshot_agent. If its \
      command failed, try that as the agent's user.\
      """),
  REMOTE_SCRIPTS(
      "Anyone who can reach the API can run programs on a machine",
      "Replace enable_script_checks by enable_local_script_checks."),
  NO_ACCESS_CONTROL(
      "Anyone who can reach an agent can read and change all data",
      """
      Start a new cluster with secure = true. For this one, follow "Enable ACLs in an existing \
      cluster" in the security guide.\
      """),
  NO_ENCRYPTION(
      "Traffic between agents is not protected",
      """
      Anyone who can reach ports 8300 to 8302 can act as an agent. Follow "Encryption" in the \
      operations guide.\
      """);

  final String summary;
  final String advice;

  Problem(String summary, String advice) {
    this.summary = summary;
    this.advice = advice;
  }

  /// The name in reports and in `-ignore`.
  String id() {
    return Ascii.lower(name()).replace('_', '-');
  }
}
