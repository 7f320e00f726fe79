/// Tests of the whole command line, with all extensions.
@NullMarked
package org.consulkv.cli;

import org.jspecify.annotations.NullMarked;
