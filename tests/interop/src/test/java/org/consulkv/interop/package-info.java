/// Tests third-party Consul clients against the distribution.
@NullMarked
package org.consulkv.interop;

import org.jspecify.annotations.NullMarked;
