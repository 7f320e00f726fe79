/// Text formats that the API, the configuration and the command line share.
@NullMarked
package org.consulkv.base.text;

import org.jspecify.annotations.NullMarked;
