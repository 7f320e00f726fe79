/// Tests of the routes of the service mesh. They are in this package for its test fixtures.
@NullMarked
package org.consulkv.http;

import org.jspecify.annotations.NullMarked;
