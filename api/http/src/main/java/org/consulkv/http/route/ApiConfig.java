package org.consulkv.http.route;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.api.UiConfig;
import org.consulkv.config.security.ConnectConfig;

/// The settings of the HTTP API.
///
/// @param dnsDomains the domains that agents answer for
/// @param answers settings for responses to clients of this agent
/// @param defaultWait wait of a blocking query without `?wait`
/// @param maxWait longest wait of a blocking query
/// @param streaming whether health queries get the headers of Consul's streaming backend
public record ApiConfig(
    String datacenter,
    String nodeName,
    List<String> dnsDomains,
    ResponseSettings answers,
    Duration defaultWait,
    Duration maxWait,
    long maxValueBytes,
    long maxTxnBytes,
    String defaultAclPolicy,
    boolean streaming,
    ConnectConfig connect,
    HttpConfig http,
    UiConfig ui) {

  public static ApiConfig of(AgentConfig agent) {
    return new ApiConfig(
        agent.node().datacenter(),
        agent.node().name(),
        Stream.concat(Stream.of(agent.node().domain()), agent.dns().altDomain().stream()).toList(),
        ResponseSettings.of(agent),
        agent.queries().defaultTime(),
        agent.queries().maxTime(),
        agent.limits().kvMaxValueSize(),
        agent.limits().txnMaxReqLen(),
        agent.acl().defaultPolicy(),
        agent.queries().streaming(),
        agent.connect(),
        agent.http(),
        agent.ui());
  }
}
