/// The terms in which routes declare their input and output: query parameters and types of bodies.
@NullMarked
package org.consulkv.http.schema;

import org.jspecify.annotations.NullMarked;
