/// Runs the checks that keys bring with them, and reports their results to the servers.
@NullMarked
package org.consulkv.registry.keycheck;

import org.jspecify.annotations.NullMarked;
