/// Tests of the waves of a rollout, and of the verdict of a guard.
@NullMarked
package org.consulkv.rollout;

import org.jspecify.annotations.NullMarked;
