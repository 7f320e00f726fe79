/// A replicated log in memory that tests control.
@NullMarked
package org.consulkv.testkit.log;

import org.jspecify.annotations.NullMarked;
