/// Tests of `consul completion`.
@NullMarked
package org.consulkv.cli.completion;

import org.jspecify.annotations.NullMarked;
