/// The operations that summarize the catalog and explain rules, for web interfaces.
@NullMarked
package org.consulkv.server.discovery.overview;

import org.jspecify.annotations.NullMarked;
