/// Admission control: how much work runs at a time, and which requests are refused under overload.
@NullMarked
package org.consulkv.limits.overload;

import org.jspecify.annotations.NullMarked;
