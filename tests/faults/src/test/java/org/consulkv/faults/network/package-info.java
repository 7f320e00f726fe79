/// A virtual network: every host is a network namespace with one device, and this process is the
/// switch that delivers, delays or drops packets.
@NullMarked
package org.consulkv.faults.network;

import org.jspecify.annotations.NullMarked;
