/// A client for consul-kv and Consul. Start with [org.consulkv.client.ConsulClient].
///
/// These rules apply to all types:
///
/// - A method that contacts an agent says that it blocks. It throws an unchecked
///   [org.consulkv.client.ConsulException] if the call fails, and an `IllegalStateException` if the
///   client is closed. Interrupt the thread to cancel it.
/// - An **outage** is a time in which no agent is reachable, or the cluster has no leader. Single
///   calls then throw. Watches, bindings, registrations, elections and the wait for a lock
///   continue, and recover by themselves.
/// - Background work runs on daemon threads. Its errors, and whatever your callbacks throw there,
///   go to the **error handler**, [org.consulkv.client.ConsulClient.Builder#onError]. They do not
///   end the work.
/// - No parameter accepts null, and no method returns it.
@NullMarked
package org.consulkv.client;

import org.jspecify.annotations.NullMarked;
