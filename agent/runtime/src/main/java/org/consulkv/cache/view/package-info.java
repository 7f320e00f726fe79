/// The cache from which an agent answers reads without a server: its views, the policy for their
/// age, and their invalidation.
@NullMarked
package org.consulkv.cache.view;

import org.jspecify.annotations.NullMarked;
