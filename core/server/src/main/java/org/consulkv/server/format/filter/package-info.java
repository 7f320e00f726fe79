/// Filter expressions: parses `?filter=` and evaluates it.
@NullMarked
package org.consulkv.server.format.filter;

import org.jspecify.annotations.NullMarked;
