/// The formats of requests and results that all capabilities share.
@NullMarked
package org.consulkv.server.format;

import org.jspecify.annotations.NullMarked;
