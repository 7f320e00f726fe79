/// Limits of the rate of requests.
@NullMarked
package org.consulkv.limits.rate;

import org.jspecify.annotations.NullMarked;
