/// Certificates with unusual contents, and a forward proxy.
@NullMarked
package org.consulkv.testkit.tls;

import org.jspecify.annotations.NullMarked;
