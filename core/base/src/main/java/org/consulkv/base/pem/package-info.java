/// Private keys and certificates in PEM files.
@NullMarked
package org.consulkv.base.pem;

import org.jspecify.annotations.NullMarked;
