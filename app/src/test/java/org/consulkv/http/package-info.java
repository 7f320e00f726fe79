/// Tests of the whole HTTP API, with all extensions.
@NullMarked
package org.consulkv.http;

import org.jspecify.annotations.NullMarked;
