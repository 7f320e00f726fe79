package org.consulkv.environment;

/// An error that prevents an agent from starting or reloading, with a message for the operator.
public final class AgentException extends RuntimeException {
  public AgentException(String message) {
    super(message);
  }

  public AgentException(String message, Throwable cause) {
    super(message, cause);
  }
}
