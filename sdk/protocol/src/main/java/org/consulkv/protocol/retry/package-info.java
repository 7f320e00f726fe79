/// Decides whether and when a request is repeated.
@NullMarked
package org.consulkv.protocol.retry;

import org.jspecify.annotations.NullMarked;
