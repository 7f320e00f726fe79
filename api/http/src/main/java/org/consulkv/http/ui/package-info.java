/// The files of the web interface, and its routes below `/v1/internal/ui`.
@NullMarked
package org.consulkv.http.ui;

import org.jspecify.annotations.NullMarked;
