/// The recipes of `docs/guides/coordination.md`. This package keeps them to the public API.
@NullMarked
package org.consulkv.client.recipes;

import org.jspecify.annotations.NullMarked;
