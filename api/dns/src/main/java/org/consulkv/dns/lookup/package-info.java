/// Turns queries into answers: functions of a state snapshot, without network, clock or randomness.
@NullMarked
package org.consulkv.dns.lookup;

import org.jspecify.annotations.NullMarked;
