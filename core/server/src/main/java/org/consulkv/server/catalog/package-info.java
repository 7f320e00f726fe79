/// Changes to the catalog.
@NullMarked
package org.consulkv.server.catalog;

import org.jspecify.annotations.NullMarked;
