/// The encoding of packets and of messages over TCP: framing, checksum, compression, encryption.
/// Pure.
@NullMarked
package org.consulkv.gossip.wire;

import org.jspecify.annotations.NullMarked;
