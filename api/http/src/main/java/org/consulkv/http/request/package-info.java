/// Parses the path and query parameters of requests.
@NullMarked
package org.consulkv.http.request;

import org.jspecify.annotations.NullMarked;
