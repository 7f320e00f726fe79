/// The probers that use HTTP/2: the gRPC health protocol and H2PING.
@NullMarked
package org.consulkv.checks.probe.http2;

import org.jspecify.annotations.NullMarked;
