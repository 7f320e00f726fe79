package org.consulkv.runtime.self;

import java.util.Map;
import java.util.SortedMap;
import org.consulkv.membership.Member;

/// The answer of `/v1/agent/self`. The maps contain strings, numbers, booleans, lists and maps, in
/// the order of the answer.
///
/// @param stats the output of `consul info`: section, name, value
public record AgentSelf(
    Map<String, Object> config,
    Map<String, Object> debugConfig,
    Map<String, Object> coordinate,
    Member member,
    SortedMap<String, SortedMap<String, String>> stats,
    Map<String, String> meta) {}
