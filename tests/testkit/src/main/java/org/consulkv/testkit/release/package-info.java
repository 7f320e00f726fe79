/// A later release of the product, for tests of upgrades.
@NullMarked
package org.consulkv.testkit.release;

import org.jspecify.annotations.NullMarked;
