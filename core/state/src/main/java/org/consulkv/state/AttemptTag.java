package org.consulkv.state;

/// Identifies one attempt of a retryable write in the log.
///
/// @param agent random for each process of the agent that made the attempt
/// @param number counts the attempts of that process
/// @param term the only Raft term in which the command has an effect
/// @param token a hash of the accessor of the caller's token
public record AttemptTag(long agent, long number, long term, long token) {}
