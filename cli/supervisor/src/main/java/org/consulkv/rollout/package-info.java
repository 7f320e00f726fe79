/// Changes of configuration that check their effect: what an instance publishes about its
/// configuration, and the waves in which instances load a change.
@NullMarked
package org.consulkv.rollout;

import org.jspecify.annotations.NullMarked;
