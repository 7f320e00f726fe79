/// The proxies and credentials of outgoing HTTP requests.
@NullMarked
package org.consulkv.base.http;

import org.jspecify.annotations.NullMarked;
