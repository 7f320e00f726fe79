@NullMarked
package org.consulkv.cli.directory;

import org.jspecify.annotations.NullMarked;
