/// The `consul` command line. [org.consulkv.cli.CommandTable] lists all commands.
///
/// A command has some tens of milliseconds, and picocli, Jackson and `java.net.http` would each add
/// tens or hundreds (ADR 0410). So this module parses flags, HTTP and JSON itself, and the code
/// that runs for `kv get` avoids lambdas, streams, `String.format`, regular expressions, pattern
/// switches and `java.time`.
///
/// Results, exit statuses and the phrases that scripts look for equal those of Consul, oddities
/// included. Help texts and the lines that start with `Hint:` are our own.
@NullMarked
package org.consulkv.cli;

import org.jspecify.annotations.NullMarked;
