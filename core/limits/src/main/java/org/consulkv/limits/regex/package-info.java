/// Regular expressions from outside the process, with bounds on their memory and time.
@NullMarked
package org.consulkv.limits.regex;

import org.jspecify.annotations.NullMarked;
