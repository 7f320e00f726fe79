/// Starts and stops the store, the log and the server of an agent that is a server.
@NullMarked
package org.consulkv.runtime.server;

import org.jspecify.annotations.NullMarked;
