/// Registers instances, and keeps TTL checks alive with heartbeats and presence requests.
@NullMarked
package org.consulkv.protocol.presence;

import org.jspecify.annotations.NullMarked;
