@NullMarked
package org.consulkv.http.ui;

import org.jspecify.annotations.NullMarked;
