/// What an agent is assembled from where it meets the machine: sockets, threads and the log.
@NullMarked
package org.consulkv.runtime.driver;

import org.jspecify.annotations.NullMarked;
