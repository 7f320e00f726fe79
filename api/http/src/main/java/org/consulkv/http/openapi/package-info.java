/// The OpenAPI description of the HTTP API (docs/reference/openapi.md).
@NullMarked
package org.consulkv.http.openapi;

import org.jspecify.annotations.NullMarked;
