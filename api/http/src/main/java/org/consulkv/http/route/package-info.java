/// One request to the API as its endpoint sees it: routes, parameters, the caller, and responses.
@NullMarked
package org.consulkv.http.route;

import org.jspecify.annotations.NullMarked;
