package org.consulkv.dns.listener;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.base.time.Durations;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.answer.LookupRequest;
import org.consulkv.dns.answer.SharedAnswers;
import org.consulkv.dns.answer.SharedAnswers.Host;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Answer.RecordGroup;
import org.consulkv.dns.recursion.HostLookup;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Adds the addresses of host names outside the agent's domains to an answer. Stub resolvers and
/// load balancers do not ask for them again.
///
/// It gets only the choices of one response, so the size of a message bounds its work. Names that
/// [SharedAnswers] does not have are looked up concurrently. No lookup starts after each recursor
/// could have timed out once; the remaining names then stay without an address.
///
/// A name whose latest lookup has timed out is retried in the background, unless the answer has no
/// other choice. Otherwise one such name would delay every answer about its service, and clients
/// with a shorter timeout would get none of the instances.
///
/// Threading: confined to one event loop.
final class ExternalAliasResolver {
  /// For each answer. Every lookup has a socket.
  private static final int CONCURRENT_LOOKUPS = 32;

  /// For each answer, of names that have timed out.
  private static final int BACKGROUND_LOOKUPS = 32;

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

  private CompletableFuture<List<Record>> lookUp(CallerId caller, DnsConfig config, Host host) {
    long timeoutNanos = loop.ticker().nanoTime() + config.recursorTimeout().toNanos();
    return HostLookup.start(recursor, caller, config, host.name(), host.type())
        .thenApply(records -> {
          boolean isLate = loop.ticker().nanoTime() - timeoutNanos >= 0;
          shared.setTimedOut(host, isLate && records.stream().noneMatch(Answer::isAddress));
          return records;
        });
  }

  /// Leaves nothing attached to a lookup that is already in progress, because no slot would count
  /// it.
  private void retryInBackground(CallerId caller, DnsConfig config, Host host) {
    var _ =
        shared.find(
            host,
            () -> {
              CompletableFuture<List<Record>> records = lookUp(caller, config, host);
              AsyncErrors.report(records);
              return records;
            });
  }

  /// The lookups for one answer.
  private final class Completion {
    private final CallerId caller;
    private final LookupRequest request;
    private final List<RecordGroup> choices;
    private final long deadlineNanos;
    private final Consumer<List<RecordGroup>> done;
    private final boolean haveAllTimedOut;
    private int next;
    private int retries;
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
      haveAllTimedOut =
          choices.stream().allMatch(it -> hostOf(it).filter(shared::hasTimedOut).isPresent());
    }

    void advance() {
      while (running < CONCURRENT_LOOKUPS && next < choices.size()) {
        int position = next++;
        hostOf(choices.get(position)).ifPresent(host -> resolve(position, host));
      }
      if (running == 0) {
        done.accept(choices);
      }
    }

    private Optional<Host> hostOf(RecordGroup choice) {
      int type = request.question().type() == Type.SRV ? Type.ANY : request.question().type();
      return choice
          .externalTarget(request.zone())
          .map(name -> new Host(name, type, request.config().recursors()));
    }

    private void resolve(int position, Host host) {
      boolean mayWait = loop.ticker().nanoTime() - deadlineNanos < 0;
      if (!haveAllTimedOut && shared.hasTimedOut(host)) {
        if (mayWait && retries++ < BACKGROUND_LOOKUPS) {
          retryInBackground(caller, request.config(), host);
        }
        return;
      }
      CompletableFuture<List<Record>> found =
          shared.find(
              host,
              () ->
                  mayWait
                      ? lookUp(caller, request.config(), host)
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
