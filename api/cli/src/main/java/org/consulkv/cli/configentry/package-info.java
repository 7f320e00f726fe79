/// `consul config`: configuration entries.
@NullMarked
package org.consulkv.cli.configentry;

import org.jspecify.annotations.NullMarked;
