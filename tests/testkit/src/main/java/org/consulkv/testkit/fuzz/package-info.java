/// Fuzz targets and their corpus.
@NullMarked
package org.consulkv.testkit.fuzz;

import org.jspecify.annotations.NullMarked;
