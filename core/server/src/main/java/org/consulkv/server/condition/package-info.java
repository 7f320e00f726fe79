/// The conditions of sick and damaged servers, as operators see them.
@NullMarked
package org.consulkv.server.condition;

import org.jspecify.annotations.NullMarked;
