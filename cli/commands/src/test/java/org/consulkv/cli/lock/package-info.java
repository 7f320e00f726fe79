/// Tests of `consul lock` with prepared responses.
@NullMarked
package org.consulkv.cli.lock;

import org.jspecify.annotations.NullMarked;
