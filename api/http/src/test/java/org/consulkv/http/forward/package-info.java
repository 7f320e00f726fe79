/// Tests of requests that agents pass on.
@NullMarked
package org.consulkv.http.forward;

import org.jspecify.annotations.NullMarked;
