/// Requests, responses and their failures, over a [org.consulkv.protocol.http.Transport].
@NullMarked
package org.consulkv.protocol.http;

import org.jspecify.annotations.NullMarked;
