/// The audit log: who sent which request from where, and its outcome.
@NullMarked
package org.consulkv.http.security.audit;

import org.jspecify.annotations.NullMarked;
