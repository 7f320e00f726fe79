/// A client for consul-kv and Consul. Start with [org.consulkv.client.ConsulClient].
@NullMarked
package org.consulkv.client;

import org.jspecify.annotations.NullMarked;
