/// The persistent, ordered radix tree that implements every index, and its watch points.
@NullMarked
package org.consulkv.state.radix;

import org.jspecify.annotations.NullMarked;
