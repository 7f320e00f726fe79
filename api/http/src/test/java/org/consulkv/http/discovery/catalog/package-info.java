@NullMarked
package org.consulkv.http.discovery.catalog;

import org.jspecify.annotations.NullMarked;
