/// `consul catalog`.
@NullMarked
package org.consulkv.cli.catalog;

import org.jspecify.annotations.NullMarked;
