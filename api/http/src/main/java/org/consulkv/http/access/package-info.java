/// Access control of requests: what routes need, who asks, and what of an answer a caller may see.
@NullMarked
package org.consulkv.http.access;

import org.jspecify.annotations.NullMarked;
