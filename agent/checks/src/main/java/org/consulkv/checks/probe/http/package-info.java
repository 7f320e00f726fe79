/// The prober of HTTP checks, with its HTTP/1.1 client.
@NullMarked
package org.consulkv.checks.probe.http;

import org.jspecify.annotations.NullMarked;
