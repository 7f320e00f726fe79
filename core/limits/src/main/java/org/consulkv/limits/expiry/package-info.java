/// Extends TTLs by the time in which their renewals could not be received.
@NullMarked
package org.consulkv.limits.expiry;

import org.jspecify.annotations.NullMarked;
