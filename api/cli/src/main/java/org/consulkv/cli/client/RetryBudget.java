package org.consulkv.cli.client;

import java.util.function.LongSupplier;

/// Limits the retries of one command, so that they do not multiply the load of busy servers. It
/// follows Finagle's `RetryBudget`: each call earns a fifth of a retry, and a small reserve refills
/// with time. As in the AWS SDKs, a retry that succeeds is refunded, so many waiting calls resume
/// quickly when the servers recover.
///
/// Threading: guarded by `this`.
final class RetryBudget {
  private static final double PER_CALL = 0.2;

  /// Time adds nothing above this balance.
  private static final double RESERVE = 5;

  private static final double RESERVE_PER_SECOND = 0.25;

  /// Only recent calls count: a long quiet time must not pay for a storm.
  private static final double MAX_BALANCE = 100;

  private final LongSupplier clockNanos;
  private double balance = RESERVE;
  private long refilledNanos;

  RetryBudget(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    refilledNanos = clockNanos.getAsLong();
  }

  synchronized void countCall() {
    balance = Math.min(MAX_BALANCE, balance + PER_CALL);
  }

  /// Takes one retry, or returns false if there is none.
  synchronized boolean tryTake() {
    long nowNanos = clockNanos.getAsLong();
    double refilled = balance + RESERVE_PER_SECOND * (nowNanos - refilledNanos) / 1e9;
    balance = Math.max(balance, Math.min(RESERVE, refilled));
    refilledNanos = nowNanos;
    if (balance < 1) {
      return false;
    }
    balance--;
    return true;
  }

  /// Returns a retry that has succeeded.
  synchronized void refund() {
    balance = Math.min(MAX_BALANCE, balance + 1);
  }
}
