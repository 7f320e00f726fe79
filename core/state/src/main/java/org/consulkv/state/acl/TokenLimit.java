package org.consulkv.state.acl;

/// The rate that an operator allows a token in this datacenter. It is no field of the token, which
/// is replicated to other datacenters, and which clients replace as a whole.
///
/// @param rate requests per second on each server; positive
public record TokenLimit(AclId accessor, int rate, long modifyIndex) {}
