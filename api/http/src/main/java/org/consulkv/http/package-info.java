/// The HTTP API: routes, the checks that all endpoints share, and the decision which agent answers
/// a request.
///
/// The endpoints are in `keyvalue`, `discovery`, `security` and `cluster`, like their operations in
/// the module `server`, and in `agent`, `ui` and `openapi`. The other packages serve all of them.
@NullMarked
package org.consulkv.http;

import org.jspecify.annotations.NullMarked;
