package org.consulkv.gossip.net;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.jspecify.annotations.Nullable;

/// The members that the other side of a state exchange lists, before they are merged.
///
/// @param alive those that are alive there
/// @param contacted the address that this member has called; null if the other one has called
/// @param joinsAsStranger whether the other one has called in order to join, and does not list this
///   member
/// @param isKnown whether a member was admitted with this description before
/// @param answers pings the member with a name at an address; never fails
public record StateOffer(
    List<Node> alive,
    @Nullable Address contacted,
    boolean joinsAsStranger,
    Predicate<Node> isKnown,
    BiFunction<String, Address, CompletableFuture<Boolean>> answers) {

  /// The treatment of an offer.
  public sealed interface Verdict {}

  /// Adds the members to the known ones.
  public record Merge() implements Verdict {}

  /// Replaces the known members: this member moves to the other pool.
  public record Move() implements Verdict {}

  /// Fails the exchange.
  public record Refuse(String reason) implements Verdict {}
}
