package org.consulkv.server.discovery.query;

/// The parameters of an execution of a prepared query.
///
/// @param limit maximum number of instances; 0 for all
/// @param connect whether to return only instances in the service mesh
/// @param agent the node of the agent that received the request, for `_agent`
/// @param near the node to sort by, instead of the query's own setting; may be empty
/// @param source the client's address, for `_ip`; may be empty
public record ExecuteOptions(
    int limit, boolean connect, String agent, String near, String source) {}
