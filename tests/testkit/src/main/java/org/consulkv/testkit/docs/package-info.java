/// Checks of the pages in `docs`.
@NullMarked
package org.consulkv.testkit.docs;

import org.jspecify.annotations.NullMarked;
