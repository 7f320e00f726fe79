/// Filter expressions: parses `?filter=` and evaluates it.
@NullMarked
package org.consulkv.server.filter;

import org.jspecify.annotations.NullMarked;
