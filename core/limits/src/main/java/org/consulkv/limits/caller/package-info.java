/// The identity by which accounts and queues are divided.
@NullMarked
package org.consulkv.limits.caller;

import org.jspecify.annotations.NullMarked;
