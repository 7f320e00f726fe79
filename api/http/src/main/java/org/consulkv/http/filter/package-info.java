/// Filter expressions: parses `?filter=` and evaluates it.
@NullMarked
package org.consulkv.http.filter;

import org.jspecify.annotations.NullMarked;
