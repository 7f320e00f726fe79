package org.consulkv.http.listener;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.base.collection.HashTables;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.cluster.AddressConfig.UnixSocketConfig;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryBudget;

/// The configuration of a listener.
///
/// @param tlsAddresses addresses with TLS
/// @param handshakeTimeout time limit of a TLS handshake
/// @param headerTimeout time from the first byte of a request to the end of its headers
/// @param maxConnectionsPerClient open connections of one client address; 0 or less for no limit.
///   Does not apply to Unix sockets
/// @param maxHeaderBytes largest request line, and largest header section
/// @param responseHeaders added to every response of a route
/// @param loops number of event loops
/// @param input the memory budget of requests that have not arrived completely
/// @param streams the memory budget of the streams of HTTP/2
public record ListenerConfig(
    List<ListenAddress> addresses,
    List<ListenAddress> tlsAddresses,
    Duration handshakeTimeout,
    Duration headerTimeout,
    HttpConfig.Timeouts timeouts,
    UnixSocketConfig unixSockets,
    int maxConnectionsPerClient,
    int maxHeaderBytes,
    Map<String, String> responseHeaders,
    int loops,
    MemoryBudget input,
    Account streams) {

  public ListenerConfig {
    addresses = List.copyOf(addresses);
    tlsAddresses = List.copyOf(tlsAddresses);
    responseHeaders = HashTables.copyOf(responseHeaders);
  }
}
