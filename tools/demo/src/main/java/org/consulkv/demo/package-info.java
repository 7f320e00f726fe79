/// A cluster with services on one machine, and the faults that can be tried on it.
@NullMarked
package org.consulkv.demo;

import org.jspecify.annotations.NullMarked;
