/// Tests of `consul kv`.
@NullMarked
package org.consulkv.cli.rollout;

import org.jspecify.annotations.NullMarked;
