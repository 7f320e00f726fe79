@NullMarked
package org.consulkv.http.cluster.doctor;

import org.jspecify.annotations.NullMarked;
