/// `/v1/coordinate`.
@NullMarked
package org.consulkv.http.discovery.coordinate;

import org.jspecify.annotations.NullMarked;
