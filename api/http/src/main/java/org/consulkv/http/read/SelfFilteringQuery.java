package org.consulkv.http.read;

import org.consulkv.server.access.Authorizer;
import org.consulkv.server.blocking.BlockingQuery;

/// A query that applies the caller's permissions while it reads, because its result cannot be
/// filtered afterwards: a page or a count.
public interface SelfFilteringQuery<T> extends BlockingQuery<ReadResult<T>> {
  /// The same query, limited to what this caller may read.
  BlockingQuery<ReadResult<T>> forCaller(Authorizer caller);
}
