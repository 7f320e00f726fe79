/// Sessions, locks and semaphores, with the keys and flags of Consul's other clients.
@NullMarked
package org.consulkv.protocol.lock;

import org.jspecify.annotations.NullMarked;
