/// The services of the local agent: `consul services` and `consul maint`.
@NullMarked
package org.consulkv.cli.services;

import org.jspecify.annotations.NullMarked;
