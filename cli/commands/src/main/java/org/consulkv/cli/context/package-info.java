/// `consul context`.
@NullMarked
package org.consulkv.cli.context;

import org.jspecify.annotations.NullMarked;
