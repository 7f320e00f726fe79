package org.consulkv.http.acl;

/// The settings that decide when no rule matches or no server is reachable.
///
/// @param node the name of the agent
/// @param defaultPolicy `allow` or `deny`
/// @param downPolicy such as `extend-cache`
public record AgentPolicy(String node, String defaultPolicy, String downPolicy) {}
