@NullMarked
package org.consulkv.http.session;

import org.jspecify.annotations.NullMarked;
