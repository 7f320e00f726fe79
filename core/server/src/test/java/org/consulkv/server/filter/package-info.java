@NullMarked
package org.consulkv.server.filter;

import org.jspecify.annotations.NullMarked;
