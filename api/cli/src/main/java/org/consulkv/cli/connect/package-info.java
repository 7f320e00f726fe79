/// `consul intention` and `consul connect ca`.
@NullMarked
package org.consulkv.cli.connect;

import org.jspecify.annotations.NullMarked;
