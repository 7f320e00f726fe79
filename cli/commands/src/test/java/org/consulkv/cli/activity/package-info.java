@NullMarked
package org.consulkv.cli.activity;

import org.jspecify.annotations.NullMarked;
