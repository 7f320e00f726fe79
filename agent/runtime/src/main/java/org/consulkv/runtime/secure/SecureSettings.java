package org.consulkv.runtime.secure;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.base.text.Quoting;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.cluster.GossipConfig;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.config.source.ConfigException;
import org.consulkv.net.AddressFormat;

/// The configuration that `-secure` stands for, in HCL.
final class SecureSettings {
  private SecureSettings() {}

  /// Stand-ins for all settings, with which a configuration can be built before the files exist.
  static String withoutSecrets() {
    SecureFiles absent = new SecureFiles(Path.of("secure"));
    return common(absent) + certificate(absent) + "encrypt = " + quote("A".repeat(43) + "=");
  }

  /// The settings that contain no secret and do not depend on the agent's role.
  private static String common(SecureFiles files) {
    return """
    acl { enabled = true default_policy = "deny" enable_token_persistence = true }
    addresses { http = "127.0.0.1" }
    ports { https = 8501 }
    tls { internal_rpc { verify_incoming = true verify_server_hostname = true } }
    """
        + "tls { defaults { ca_file = "
        + quote(files.path(SecureFiles.CA))
        + " } }\n";
  }

  private static String certificate(SecureFiles files) {
    return "tls { defaults { cert_file = "
        + quote(files.path(SecureFiles.CERTIFICATE))
        + " key_file = "
        + quote(files.path(SecureFiles.KEY))
        + " } }\n";
  }

  /// All settings of an agent.
  static String of(SecureFiles files, boolean server) throws IOException {
    return String.join(
        "\n",
        common(files),
        files.read(SecureFiles.CLUSTER),
        "encrypt = " + quote(files.read(SecureFiles.GOSSIP_KEY)),
        "acl { tokens { agent = " + quote(files.agentToken(server)) + " } }",
        server
            ? certificate(files) + "auto_encrypt { allow_tls = true }"
            : "auto_encrypt { tls = true }");
  }

  /// For all agents of a cluster that has no server yet.
  static String ofNewCluster(String datacenter) {
    return datacenter.isEmpty()
        ? "# The agent's configuration names the datacenter and the servers."
        : "datacenter = " + quote(NodeConfig.datacenterName("-datacenter", datacenter));
  }

  /// For the first server. Without `bootstrap_expect`, it forms a cluster by itself.
  static String ofFirstServer(AgentConfig config) {
    return names(config)
        + (config.role().bootstrap()
            ? ""
            : "bootstrap_expect = " + Math.max(1, config.role().bootstrapExpect()));
  }

  /// For agents that join this server.
  static String ofJoiningAgent(AgentConfig config, boolean server) {
    String address =
        AddressFormat.hostPort(config.addresses().advertise(), config.ports().serfLan());
    int expect = config.role().bootstrapExpect();
    return names(config)
        + "retry_join = ["
        + quote(address)
        + "]\n"
        + (server && expect > 1 ? "bootstrap_expect = " + expect : "");
  }

  private static String names(AgentConfig config) {
    return "datacenter = "
        + quote(config.node().datacenter())
        + "\ndomain = "
        + quote(config.node().domain())
        + "\n";
  }

  /// @throws ConfigException if the operator's settings disable a protection
  static void requireProtections(AgentConfig config) {
    require(config.acl().enabled(), "acl.enabled = true");
    require(
        config.node().primaryDatacenter().equals(config.node().datacenter()),
        "a primary_datacenter that is its own datacenter");
    require(config.acl().defaultPolicy().equals("deny"), "acl.default_policy = \"deny\"");
    require(!config.acl().downPolicy().equals("allow"), "an acl.down_policy other than \"allow\"");
    require(
        config.acl().tokens().initialManagement().isEmpty(),
        "an empty acl.tokens.initial_management");
    require(
        config.rpcTls().certificates().verifyIncoming(), "tls.internal_rpc.verify_incoming = true");
    require(
        config.rpcTls().verifyServerHostname(), "tls.internal_rpc.verify_server_hostname = true");
    GossipConfig.Encrypt gossip = config.gossip().encrypt();
    require(!gossip.key().isEmpty(), "a key in encrypt");
    require(gossip.verifyIncoming(), "encrypt_verify_incoming = true");
    require(gossip.verifyOutgoing(), "encrypt_verify_outgoing = true");
  }

  private static void require(boolean satisfied, String setting) {
    if (!satisfied) {
      throw new ConfigException("-secure requires " + setting);
    }
  }

  private static String quote(Object value) {
    return Quoting.hcl(value.toString());
  }
}
