/// Histories of concurrent operations, and a check that they are linearizable.
@NullMarked
package org.consulkv.testkit.linearizability;

import org.jspecify.annotations.NullMarked;
