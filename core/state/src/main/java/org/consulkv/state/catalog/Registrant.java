package org.consulkv.state.catalog;

/// The process that sends a request about its own service instance. See [InstanceHolder].
///
/// @param id when it began to register, in microseconds since 1970 on its own clock; 0 if the
///   request does not say
/// @param takesOver whether this is its first attempt to register, which is the latest one whatever
///   the clocks say
public record Registrant(long id, boolean takesOver) {
  public static final Registrant UNKNOWN = new Registrant(0, false);
}
