package org.consulkv.server.engine.log;

/// One attempt of a retryable write, or the question of what became of it (ADR 0860). It travels
/// with the request from the first agent to the leader.
///
/// @param agent random for each process of the first agent
/// @param number counts the attempts of that process
/// @param after known before the attempt, which takes effect only in its term
/// @param isInquiry whether the request must not run, but get the response of its earlier run
public record WriteAttempt(long agent, long number, TermPosition after, boolean isInquiry) {
  public WriteAttempt inquiry() {
    return new WriteAttempt(agent, number, after, true);
  }
}
