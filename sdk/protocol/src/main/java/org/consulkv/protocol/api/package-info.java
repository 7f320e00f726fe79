/// The paths and fields of the HTTP API. A call returns a request that is not yet sent, so that its
/// caller can add parameters. Reads use `Transport.get`, and so the transport's default
/// consistency.
@NullMarked
package org.consulkv.protocol.api;

import org.jspecify.annotations.NullMarked;
