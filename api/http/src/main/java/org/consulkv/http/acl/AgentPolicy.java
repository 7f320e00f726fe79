package org.consulkv.http.acl;

/// What an agent does without a rule, and without servers.
///
/// @param node the name of the agent
/// @param defaultPolicy `allow` or `deny`
/// @param downPolicy such as `extend-cache`
public record AgentPolicy(String node, String defaultPolicy, String downPolicy) {}
