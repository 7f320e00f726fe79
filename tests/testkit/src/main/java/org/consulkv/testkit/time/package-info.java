/// Virtual time and reproducible randomness for tests.
@NullMarked
package org.consulkv.testkit.time;

import org.jspecify.annotations.NullMarked;
