package org.consulkv.protocol.http;

import java.util.function.LongSupplier;

/// Limits the retries of one client, so that they do not multiply the load of busy servers. It
/// follows Finagle's `RetryBudget`: each call earns a fifth of a retry, and a small reserve refills
/// with time. As in the AWS SDKs, a retry that succeeds is refunded, so many waiting calls resume
/// quickly when the servers recover.
///
/// Threading: guarded by `this`.
public final class RetryBudget {
  /// For calls that keep something alive or give it up.
  public static final RetryBudget UNLIMITED = new RetryBudget(() -> 0, 0, 0);

  private static final double PER_CALL = 0.2;

  /// Only recent calls count: a long quiet time must not pay for a storm.
  private static final double MAX_BALANCE = 100;

  private final LongSupplier clockNanos;
  private final double reserve;
  private final double reservePerSecond;
  private double balance;
  private long refilledNanos;

  /// @param reserve time adds nothing above this balance
  public RetryBudget(LongSupplier clockNanos, double reserve, double reservePerSecond) {
    this.clockNanos = clockNanos;
    this.reserve = reserve;
    this.reservePerSecond = reservePerSecond;
    balance = reserve;
    refilledNanos = clockNanos.getAsLong();
  }

  public synchronized void countCall() {
    balance = Math.min(MAX_BALANCE, balance + PER_CALL);
  }

  /// Takes one retry, or returns false if there is none.
  public synchronized boolean tryTake() {
    if (this == UNLIMITED) {
      return true;
    }
    long nowNanos = clockNanos.getAsLong();
    double refilled = balance + reservePerSecond * (nowNanos - refilledNanos) / 1e9;
    balance = Math.max(balance, Math.min(reserve, refilled));
    refilledNanos = nowNanos;
    if (balance < 1) {
      return false;
    }
    balance--;
    return true;
  }

  /// Returns a retry that has succeeded.
  public synchronized void refund() {
    balance = Math.min(MAX_BALANCE, balance + 1);
  }
}
