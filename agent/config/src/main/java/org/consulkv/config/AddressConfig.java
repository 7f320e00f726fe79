package org.consulkv.config;

import java.util.List;

/// The addresses that the agent binds, advertises and serves clients on.
///
/// @param bind the address for traffic between agents; may be `0.0.0.0` or `::`
/// @param advertise the address at which other agents reach `bind`
/// @param client the evaluated `client_addr`, in order; never empty
/// @param http where HTTP is served; empty if it is disabled
/// @param https where HTTPS is served; empty if it is disabled
/// @param unixSockets owner and mode of the unix sockets that the agent creates
public record AddressConfig(
    String bind,
    String advertise,
    String advertiseWan,
    String serfLan,
    String serfWan,
    List<String> client,
    List<ListenAddress> http,
    List<ListenAddress> https,
    List<ListenAddress> dns,
    UnixSocketConfig unixSockets) {

  public AddressConfig {
    client = List.copyOf(client);
    http = List.copyOf(http);
    https = List.copyOf(https);
    dns = List.copyOf(dns);
  }

  /// `unix_sockets`: owner and mode of the sockets that the agent creates.
  ///
  /// @param user a name or number; empty to leave the owner unchanged
  /// @param group a name or number; empty to leave the group unchanged
  /// @param mode an octal number as text; empty to leave the mode unchanged
  public record UnixSocketConfig(String user, String group, String mode) {
    public static final UnixSocketConfig DEFAULT = new UnixSocketConfig("", "", "");
  }
}
