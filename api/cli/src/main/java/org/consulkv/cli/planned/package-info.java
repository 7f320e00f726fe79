/// Commands that are listed in the help but not available in this version.
@NullMarked
package org.consulkv.cli.planned;

import org.jspecify.annotations.NullMarked;
