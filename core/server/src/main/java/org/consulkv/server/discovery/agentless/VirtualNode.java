package org.consulkv.server.discovery.agentless;

/// What a command needs to create the virtual node, if that is missing.
public record VirtualNode(String datacenter) {}
