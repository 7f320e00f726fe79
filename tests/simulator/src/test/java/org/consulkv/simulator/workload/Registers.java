package org.consulkv.simulator.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.testkit.linearizability.Operation;

/// Keys that several callers read, write, swap and delete. Their histories must be linearizable.
/// Each write has a value of its own, and a key is replaced when its history has become long.
public final class Registers implements Workload {
  private static final int OPERATIONS_PER_KEY = 100;

  private final List<RegisterHistory> all = new ArrayList<>();
  private final Map<Integer, RegisterHistory> current = new HashMap<>();
  private int keys;
  private int values;

  @Override
  public String rules() {
    return "key_prefix \"register/\" { policy = \"write\" }";
  }

  @Override
  public void start(Callers callers, Caller operator) {
    keys = operator.random().between(1, 3);
    callers.repeat("register", operator.random().between(2, 5), this::step);
  }

  private void step(Caller caller) {
    RegisterHistory register =
        current.compute(
            caller.random().between(1, keys),
            (_, used) -> used != null && used.size() < OPERATIONS_PER_KEY ? used : newRegister());
    String path = "/v1/kv/" + register.key();
    switch (caller.random().between(1, 8)) {
      case 1, 2 -> put(caller, register);
      case 3 ->
          write(caller, register, Request.delete(path), new Operation.Write(Operation.ABSENT));
      case 4, 5 -> read(caller, register, "").ifPresent(found -> swap(caller, register, found));
      case 6 -> read(caller, register, "?consistent");
      default -> read(caller, register, "");
    }
  }

  private RegisterHistory newRegister() {
    all.add(new RegisterHistory("register/" + all.size()));
    return all.getLast();
  }

  private Optional<KeyValue> read(Caller caller, RegisterHistory register, String query) {
    long startNanos = caller.world().nowNanos();
    Optional<KeyValue> found =
        KeyValue.of(caller.send(Request.get("/v1/kv/" + register.key() + query)));
    found.ifPresent(it -> register.completed(caller, new Operation.Read(number(it)), startNanos));
    return found;
  }

  private void put(Caller caller, RegisterHistory register) {
    int value = ++values;
    write(
        caller,
        register,
        Request.put("/v1/kv/" + register.key(), "" + value),
        new Operation.Write(value));
  }

  private static void write(
      Caller caller, RegisterHistory register, Request request, Operation.Action action) {
    long startNanos = caller.world().nowNanos();
    register.written(caller, caller.send(request), action, action, startNanos);
  }

  private void swap(Caller caller, RegisterHistory register, KeyValue found) {
    int value = ++values;
    long startNanos = caller.world().nowNanos();
    Reply reply =
        caller.send(
            Request.put("/v1/kv/" + register.key() + "?cas=" + found.modifyIndex(), "" + value));
    register.written(
        caller,
        reply,
        new Operation.Swap(number(found), value),
        new Operation.RefusedSwap(number(found)),
        startNanos);
  }

  private static int number(KeyValue key) {
    return key.equals(KeyValue.ABSENT) ? Operation.ABSENT : Integer.parseInt(key.value());
  }

  @Override
  public void judge(Caller operator) {
    for (RegisterHistory register : all) {
      operator
          .world()
          .check(read(operator, register, "").isPresent(), "%s cannot be read", register.key());
      register.judge(operator.world());
    }
  }
}
