package org.consulkv.protocol.http;

/// Tells to which cluster and restore the index of a read belongs. Agents send it only on request.
public final class TimelineHeader {
  public static final String NAME = "X-Consul-Timeline";

  private TimelineHeader() {}

  public static Request ask(Request read) {
    return read.header(NAME, "true");
  }

  /// Returns an opaque name; empty from Consul and from releases before 2.3.
  public static String of(Response response) {
    return response.header(NAME);
  }
}
