package org.consulkv.dns.listener;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.base.time.Durations;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.answer.LookupRequest;
import org.consulkv.dns.answer.SharedAnswers;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.dns.recursion.HostLookup;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Adds the addresses of host names outside the agent's domains to an answer. Stub resolvers and
/// load balancers do not ask for them again.
///
/// It gets only the choices of one response, so the size of a message bounds its work. Names that
/// [SharedAnswers] does not have are looked up concurrently. No lookup starts after each recursor
/// could have timed out once; the remaining names then stay without an address.
///
/// Threading: confined to one event loop.
final class ExternalAliasResolver {
  /// For each answer. Every lookup has a socket.
  private static final int CONCURRENT_LOOKUPS = 32;

  /// A waiting answer takes a slot for each of its choices, and at least so many.
  private static final int MIN_SLOTS = 16;

  private final EventLoop loop;
  private final Recursor recursor;
  private final SharedAnswers shared;
  private final Account waiting = Account.ofSlots(MIN_SLOTS * DnsLimits.RECURSIONS);

  ExternalAliasResolver(EventLoop loop, Recursor recursor, SharedAnswers shared) {
    this.loop = loop;
    this.recursor = recursor;
    this.shared = shared;
  }

  /// Whether answers of this type may point to names whose addresses the client needs, too.
  static boolean mayBeIncomplete(int type) {
    return type == Type.A || type == Type.AAAA || type == Type.ANY || type == Type.SRV;
  }

  /// @param done receives the answer with the addresses that were found, on the event loop
  void complete(CallerId caller, LookupRequest request, Answer answer, Consumer<Answer> done) {
    int slots = Math.max(MIN_SLOTS, answer.choices().size());
    boolean mayWait = waiting.tryReserve(caller, slots);
    DnsConfig config = request.config();
    long limitNanos =
        mayWait
            ? Durations.multiply(config.recursorTimeout(), config.recursors().size()).toNanos()
            : 0;
    Consumer<List<RecordGroup>> finish =
        choices -> {
          if (mayWait) {
            waiting.release(caller, slots);
          }
          done.accept(answer.with(choices));
        };
    new Completion(caller, request, answer.choices(), limitNanos, finish).advance();
  }

  /// The lookups for one answer.
  private final class Completion {
    private final CallerId caller;
    private final LookupRequest request;
    private final List<RecordGroup> choices;
    private final long deadlineNanos;
    private final Consumer<List<RecordGroup>> done;
    private int next;
    private int running;

    Completion(
        CallerId caller,
        LookupRequest request,
        List<RecordGroup> choices,
        long limitNanos,
        Consumer<List<RecordGroup>> done) {
      this.caller = caller;
      this.request = request;
      this.choices = new ArrayList<>(choices);
      this.done = done;
      deadlineNanos = loop.ticker().nanoTime() + limitNanos;
    }

    void advance() {
      while (running < CONCURRENT_LOOKUPS && next < choices.size()) {
        int position = next++;
        choices
            .get(position)
            .externalTarget(request.zone())
            .ifPresent(host -> resolve(position, host));
      }
      if (running == 0) {
        done.accept(choices);
      }
    }

    private void resolve(int position, Name host) {
      DnsConfig config = request.config();
      int type = request.question().type() == Type.SRV ? Type.ANY : request.question().type();
      boolean mayWait = loop.ticker().nanoTime() - deadlineNanos < 0;
      CompletableFuture<List<Record>> found =
          shared.find(
              new SharedAnswers.Host(host, type, config.recursors()),
              () ->
                  mayWait
                      ? HostLookup.start(recursor, caller, config, host, type)
                      : CompletableFuture.completedFuture(List.of()));
      if (found.isDone()) {
        add(position, found);
      } else if (mayWait) {
        running++;
        // Another event loop may have started the lookup.
        AsyncErrors.whenDone(
            found,
            (_, _) ->
                loop.execute(() -> {
                  running--;
                  add(position, found);
                  advance();
                }));
      }
    }

    private void add(int position, CompletableFuture<List<Record>> found) {
      if (found.isCompletedExceptionally()) {
        AsyncErrors.report(found);
      } else {
        choices.set(position, choices.get(position).completed(found.resultNow()));
      }
    }
  }
}
