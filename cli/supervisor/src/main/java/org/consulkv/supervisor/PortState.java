package org.consulkv.supervisor;

import java.time.Duration;

/// What is known about the port of a program that has once been ready.
enum PortState {
  LISTENING(Duration.ofSeconds(1)),

  /// One attempt has found it closed. A program may reopen its port when it reloads.
  DOUBTED(Duration.ofMillis(500)),

  /// The program runs without it, so the instance fails.
  CLOSED(Duration.ofMillis(100)),

  /// The program is being replaced, and whoever does that judges its start.
  RESTARTING(Duration.ofMillis(100));

  private final Duration pause;

  PortState(Duration pause) {
    this.pause = pause;
  }

  /// The time until the next attempt to connect.
  Duration pause() {
    return pause;
  }

  /// A timeout changes nothing: the program may only be busy.
  ///
  /// @param isReplaced whether the process of the last attempt has ended, or is being stopped
  PortState next(ServicePort.Answer answer, boolean isReplaced) {
    if (isReplaced) {
      return this == CLOSED ? CLOSED : RESTARTING;
    }
    return switch (answer) {
      case ACCEPTED -> LISTENING;
      case TIMED_OUT -> this;
      case REFUSED ->
          switch (this) {
            case LISTENING -> DOUBTED;
            case DOUBTED, CLOSED -> CLOSED;
            case RESTARTING -> RESTARTING;
          };
    };
  }
}
