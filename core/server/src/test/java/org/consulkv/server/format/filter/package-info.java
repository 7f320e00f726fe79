@NullMarked
package org.consulkv.server.format.filter;

import org.jspecify.annotations.NullMarked;
