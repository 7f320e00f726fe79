/// Test data that is derived from the components of records.
@NullMarked
package org.consulkv.testkit.records;

import org.jspecify.annotations.NullMarked;
