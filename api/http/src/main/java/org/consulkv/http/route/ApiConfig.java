package org.consulkv.http.route;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.api.UiConfig;
import org.consulkv.config.security.ConnectConfig;

/// The settings of the HTTP API.
///
/// @param dnsDomains the domains that agents answer for
/// @param answers settings for responses to clients of this agent
/// @param commonHeaders the lines that all responses of endpoints have
public record ApiConfig(
    String datacenter,
    String nodeName,
    List<String> dnsDomains,
    ResponseSettings answers,
    Bytes commonHeaders,
    long maxValueBytes,
    long maxTxnBytes,
    String defaultAclPolicy,
    ConnectConfig connect,
    HttpConfig http,
    UiConfig ui) {

  public static ApiConfig of(AgentConfig agent) {
    return new ApiConfig(
        agent.node().datacenter(),
        agent.node().name(),
        Stream.concat(Stream.of(agent.node().domain()), agent.dns().altDomain().stream()).toList(),
        ResponseSettings.of(agent),
        Bytes.owning(Headers.line("X-Consul-Default-Acl-Policy: " + agent.acl().defaultPolicy())),
        agent.limits().kvMaxValueSize(),
        agent.limits().txnMaxReqLen(),
        agent.acl().defaultPolicy(),
        agent.connect(),
        agent.http(),
        agent.ui());
  }
}
