/// The HTTP API: routes, the checks that all endpoints share, and the decision which agent answers
/// a request.
@NullMarked
package org.consulkv.http;

import org.jspecify.annotations.NullMarked;
