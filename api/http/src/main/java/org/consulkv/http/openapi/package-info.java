/// The OpenAPI description of the HTTP API (docs/openapi.md).
@NullMarked
package org.consulkv.http.openapi;

import org.jspecify.annotations.NullMarked;
