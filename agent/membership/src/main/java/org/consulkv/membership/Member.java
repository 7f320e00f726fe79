package org.consulkv.membership;

import java.util.SortedMap;
import org.consulkv.base.release.Release;

/// A member of a gossip pool, as `/v1/agent/members` shows it.
///
/// @param status 1 alive, 2 leaving, 3 left, 4 failed
/// @param release not part of that response, which has the fields of Consul
/// @param ofConsul whether it is an agent of HashiCorp Consul; not part of the response either
public record Member(
    String name,
    String address,
    int port,
    SortedMap<String, String> tags,
    int status,
    int protocolMin,
    int protocolMax,
    int protocolCurrent,
    int delegateMin,
    int delegateMax,
    int delegateCurrent,
    Release release,
    boolean ofConsul) {}
