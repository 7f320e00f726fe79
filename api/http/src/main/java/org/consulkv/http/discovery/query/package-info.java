/// `/v1/query`.
@NullMarked
package org.consulkv.http.discovery.query;

import org.jspecify.annotations.NullMarked;
