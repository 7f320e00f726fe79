/// A small HTTP client on plain sockets. It starts faster than the JDK's client.
@NullMarked
package org.consulkv.cli.client;

import org.jspecify.annotations.NullMarked;
