/// HTTP/1.1 on sockets, for the command line and the Java client. A request runs on the thread of
/// its caller.
@NullMarked
package org.consulkv.protocol.socket;

import org.jspecify.annotations.NullMarked;
