@NullMarked
package org.consulkv.http.doctor;

import org.jspecify.annotations.NullMarked;
